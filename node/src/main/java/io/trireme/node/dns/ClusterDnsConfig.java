package io.trireme.node.dns;

import static java.util.Objects.requireNonNull;

import java.net.InetAddress;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The settings of the cluster DNS.
 *
 * @param address the nameserver in pods' resolv.conf
 * @param domain such as {@code cluster.local}; kept in lower case and without a final dot
 * @param upstreamResolvConf names the servers for all other names; without it those fail
 */
public record ClusterDnsConfig(
        InetAddress address, String domain, Optional<Path> upstreamResolvConf) {
    private static final Pattern LABEL = Pattern.compile("[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?");

    /** Leaves space for the zone's own names, such as {@code dns-version}. */
    private static final int DOMAIN_LENGTH_MAX = 240;

    public ClusterDnsConfig {
        requireNonNull(upstreamResolvConf, "upstreamResolvConf");
        if (address.isAnyLocalAddress() || address.isMulticastAddress()) {
            throw new IllegalArgumentException(
                    "the cluster DNS address "
                            + address.getHostAddress()
                            + " is not a unicast address");
        }
        domain = domain.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
        if (domain.length() > DOMAIN_LENGTH_MAX
                || !Stream.of(domain.split("\\.", -1)).allMatch(LABEL.asMatchPredicate())) {
            throw new IllegalArgumentException(
                    "the cluster domain \"" + domain + "\" is not a DNS name");
        }
    }
}
