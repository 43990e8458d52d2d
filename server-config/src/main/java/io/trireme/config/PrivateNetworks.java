package io.trireme.config;

import io.trireme.api.names.IpRange;

import java.util.List;

/** The address ranges that the Internet does not route. */
public final class PrivateNetworks {
    private static final List<String> RANGES =
            List.of("10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10", "fc00::/7");

    private PrivateNetworks() {}

    /** The private network that holds a subnet, or else the subnet itself. */
    public static IpRange widen(IpRange subnet) {
        return RANGES.stream()
                .flatMap(text -> IpRange.find(text).stream())
                .filter(network -> network.holds(subnet))
                .findFirst()
                .orElse(subnet);
    }
}
