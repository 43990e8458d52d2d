package io.trireme.node.network;

import io.trireme.api.names.PodNetworkMode;
import io.trireme.node.linux.IpPrefix;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The WireGuard annotations of a Node. Values that cannot be parsed are left out.
 *
 * @param clusterRanges the ranges from which all nodes get their pod ranges
 */
public record NodeEncryption(
        boolean required, List<IpPrefix> clusterRanges, Optional<String> publicKey) {
    /** 32 bytes in canonical Base64, so that equal keys have equal texts. */
    static final Pattern KEY = Pattern.compile("[A-Za-z0-9+/]{42}[AEIMQUYcgkosw048]=");

    static NodeEncryption of(Map<String, String> annotations) {
        return new NodeEncryption(
                PodNetworkMode.of(annotations) == PodNetworkMode.WIREGUARD,
                Stream.of(
                                annotations
                                        .getOrDefault(PodNetworkMode.CLUSTER_CIDR_ANNOTATION, "")
                                        .split(","))
                        .flatMap(text -> IpPrefix.parse(text).stream())
                        .toList(),
                Optional.ofNullable(annotations.get(PodNetworkMode.KEY_ANNOTATION))
                        .filter(KEY.asMatchPredicate()));
    }

    NodeEncryption asRequired() {
        return new NodeEncryption(true, clusterRanges, publicKey);
    }
}
