package io.trireme.config;

import io.trireme.apiserver.upstream.AllowedDestinations;

import java.util.List;

/**
 * The destinations that the API server may connect to.
 *
 * @param allowed the networks of kubelets, pods, webhooks and aggregated API servers
 * @param kubeletAddressTypes the types of node address at which a kubelet is called, preferred
 *     first
 */
public record OutgoingSettings(List<String> allowed, List<String> kubeletAddressTypes) {
    static final String ALLOWED = "allowed-destinations";
    static final String ADDRESS_TYPES = "kubelet-preferred-address-types";

    /** Loopback destinations only. */
    private static final List<String> LOOPBACK = List.of("127.0.0.0/8", "::1/128");

    private static final List<String> TYPES =
            List.of("Hostname", "InternalDNS", "InternalIP", "ExternalDNS", "ExternalIP");

    /** The syntax of a CIDR. It is fully validated where it is used. */
    private static final String NETWORK = "[0-9a-fA-F:.]+(/[0-9]{1,3})?";

    public OutgoingSettings {
        allowed = List.copyOf(allowed);
        kubeletAddressTypes = List.copyOf(kubeletAddressTypes);
    }

    static OutgoingSettings load(Settings settings) {
        var allowed = settings.texts(ALLOWED).stream().map(String::strip).toList();
        for (String network : allowed) {
            if (!network.matches(NETWORK) && !network.equals(AllowedDestinations.KUBELETS)) {
                throw new ConfigException(
                        ALLOWED
                                + " has \""
                                + network
                                + "\", but must be networks such as 10.0.0.0/8 or fd00::/8, or the word kubelets");
            }
        }
        var types = settings.texts(ADDRESS_TYPES).stream().map(String::strip).toList();
        for (String type : types) {
            if (!TYPES.contains(type)) {
                throw new ConfigException(
                        ADDRESS_TYPES
                                + " has \""
                                + type
                                + "\", which is none of "
                                + String.join(", ", TYPES));
            }
        }
        return new OutgoingSettings(
                allowed.isEmpty() ? LOOPBACK : allowed, types.isEmpty() ? TYPES : types);
    }

    /** The error for an invalid list of networks. */
    public static ConfigException refused(IllegalArgumentException cause) {
        return new ConfigException(ALLOWED + ": " + cause.getMessage(), cause);
    }
}
