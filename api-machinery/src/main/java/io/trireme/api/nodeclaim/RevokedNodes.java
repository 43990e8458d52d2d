package io.trireme.api.nodeclaim;

import io.trireme.api.text.Sha256;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Collections;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The claims of deleted Nodes, one line each. Sixty-four ConfigMaps hold them all, so that an
 * autoscaler does not leave a ConfigMap for each machine. A line is read only if its name has no
 * {@link NodeClaim} of its own.
 *
 * @param validFrom by node; older certificates are revoked
 */
public record RevokedNodes(SortedMap<String, Instant> validFrom) {
    /** The ConfigMap's key with the lines. */
    public static final String KEY = "nodes";

    private static final int CONFIG_MAPS = 64;

    public RevokedNodes {
        validFrom = Collections.unmodifiableSortedMap(new TreeMap<>(validFrom));
    }

    public static String configMapName(String node) {
        int index = Byte.toUnsignedInt(Sha256.of(node)[0]) % CONFIG_MAPS;
        return String.format(Locale.ROOT, "trireme-revoked-nodes-%02d", index);
    }

    public static RevokedNodes parse(String text) {
        var validFrom = new TreeMap<String, Instant>();
        for (String line : text.lines().toList()) {
            String[] words = line.split(" ", 2);
            try {
                validFrom.put(words[0], Instant.parse(words[words.length - 1]));
            } catch (DateTimeParseException _) {
                // A damaged line is like a damaged claim, and leaves the other lines valid.
            }
        }
        return new RevokedNodes(validFrom);
    }

    public String text() {
        return validFrom.entrySet().stream()
                .map(line -> line.getKey() + " " + line.getValue() + "\n")
                .collect(Collectors.joining());
    }

    public NodeClaim claim(String node) {
        return Optional.ofNullable(validFrom.get(node))
                .map(time -> new NodeClaim(time, time.minusSeconds(1), "", ""))
                .orElse(NodeClaim.NONE);
    }
}
