package io.trireme.operations.addons;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.fasterxml.jackson.annotation.JsonInclude;

import io.trireme.api.GroupVersionKind;
import io.trireme.config.ConfigException;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * The manifests of one add-on.
 *
 * @param namespace for the objects that name none
 * @param alternative replaces the manifests while the cluster serves all of {@code alternativeIf}
 */
record Bundle(
        String namespace,
        List<Manifest> manifests,
        List<Manifest> alternative,
        List<GroupVersionKind> alternativeIf,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Chart> chart) {
    static final int TEXT_BYTES_MAX = 32 << 20;

    /** In Base64, this fits one request and one entry of the Raft log. */
    private static final int PACKED_BYTES_MAX = 2 << 20;

    /** The inventory of an old and a new version together fits one entry of the Raft log. */
    static final int OBJECTS_MAX = 2_000;

    /**
     * The rest of a chart that release 0.4.0 rendered and stored.
     *
     * @param valuesDigest empty if the user gave no values
     */
    record Chart(List<Manifest> hooks, String valuesDigest) {}

    Bundle {
        Addons.requireValidNamespace(namespace);
        if (Math.max(manifests.size(), alternative.size()) > OBJECTS_MAX) {
            throw new ConfigException(
                    "an add-on has at most " + OBJECTS_MAX + " objects; split it into several");
        }
        var first = new HashMap<ObjectRef, Manifest>();
        for (Manifest manifest : applied(manifests)) {
            Manifest other =
                    first.putIfAbsent(manifest.written().scoped(true, namespace), manifest);
            if (other != null) {
                throw new ConfigException(
                        "%s: %s is also defined at %s"
                                .formatted(manifest.place(), manifest.written(), other.place()));
            }
        }
        manifests = List.copyOf(manifests);
        alternative = List.copyOf(alternative);
        alternativeIf = List.copyOf(alternativeIf);
    }

    Bundle(String namespace, List<Manifest> manifests) {
        this(namespace, manifests, List.of(), List.of(), Optional.empty());
    }

    List<Manifest> hooks() {
        return chart.map(Chart::hooks).orElse(List.of());
    }

    /** About the heap that the manifests take. */
    long sizeBytes() {
        return Stream.of(manifests, alternative, hooks())
                .flatMap(List::stream)
                .mapToLong(one -> one.json().length())
                .sum();
    }

    /** Names the kinds that the alternative still needs, if the cluster has some of the others. */
    Optional<String> findMissingKinds(Predicate<GroupVersionKind> served) {
        List<String> missing =
                alternativeIf.stream()
                        .filter(served.negate())
                        .map(kind -> kind.kind() + " " + kind.version())
                        .toList();
        return missing.isEmpty() || missing.size() == alternativeIf.size()
                ? Optional.empty()
                : Optional.of(
                        "The API %s is not used until the cluster also has %s."
                                .formatted(
                                        alternativeIf.getFirst().group(),
                                        String.join(", ", missing)));
    }

    /** The manifests to apply. */
    List<Manifest> select(Predicate<GroupVersionKind> served) {
        return !alternative.isEmpty() && alternativeIf.stream().allMatch(served)
                ? alternative
                : applied(manifests);
    }

    private static List<Manifest> applied(List<Manifest> manifests) {
        return manifests.stream().filter(one -> Hook.of(one).installs()).toList();
    }

    /** Compressed JSON in Base64, as it is sent and stored. */
    String pack() {
        return deflate(JsonMapper.shared().writeValueAsBytes(this));
    }

    /** Compresses and encodes JSON. Helm stores a release in the same way. */
    static String deflate(byte[] json) {
        var packed = new ByteArrayOutputStream();
        try (var out = new GZIPOutputStream(packed)) {
            out.write(json);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (json.length > TEXT_BYTES_MAX || packed.size() > PACKED_BYTES_MAX) {
            throw tooLarge();
        }
        return Base64.getEncoder().encodeToString(packed.toByteArray());
    }

    static byte[] inflate(byte[] packed) throws IOException {
        try (var in =
                new GZIPInputStream(new ByteArrayInputStream(Base64.getDecoder().decode(packed)))) {
            return in.readNBytes(TEXT_BYTES_MAX);
        }
    }

    static Bundle unpack(String packed) {
        try {
            return JsonMapper.shared()
                    .readerFor(Bundle.class)
                    .with(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
                    .readValue(inflate(packed.getBytes(US_ASCII)));
        } catch (IOException | JacksonException | IllegalArgumentException e) {
            throw new ConfigException("the manifests cannot be read; add them again", e);
        }
    }

    static ConfigException tooLarge() {
        return new ConfigException(
                "an add-on has at most %d MiB, and %d MiB when compressed; split it into several"
                        .formatted(TEXT_BYTES_MAX >> 20, PACKED_BYTES_MAX >> 20));
    }
}
