package io.trireme.node.dns;

import io.trireme.node.linux.IpPrefix;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** The names below {@code in-addr.arpa} and {@code ip6.arpa}. */
final class ReverseNames {
    private static final Pattern IPV4 =
            Pattern.compile("((0|[1-9]\\d{0,2})\\.){4}in-addr\\.arpa\\.");
    private static final Pattern IPV6 = Pattern.compile("([0-9a-f]\\.){32}ip6\\.arpa\\.");

    private ReverseNames() {}

    /** Returns the address that a name in lower case stands for. */
    static Optional<InetAddress> parse(String name) {
        if (!name.endsWith(".arpa.")) {
            return Optional.empty();
        }
        List<String> labels = List.of(name.split("\\.", -1));
        if (IPV4.matcher(name).matches()) {
            return IpPrefix.parseAddress(String.join(".", labels.subList(0, 4).reversed()));
        }
        if (IPV6.matcher(name).matches()) {
            String digits = String.join("", labels.subList(0, 32).reversed());
            return IpPrefix.parseAddress(digits.replaceAll("(.{4})(?!$)", "$1:"));
        }
        return Optional.empty();
    }
}
