package io.trireme.api.names;

import java.math.BigInteger;
import java.util.Optional;

/** The names and addresses on which servers and node agents agree. */
public final class NodeAgentNames {
    /** The group of bootstrap tokens that may join nodes. */
    public static final String BOOTSTRAP_GROUP = "system:bootstrappers:trireme:nodes";

    /** With the value "true", it opts a kubelet-serving CSR in to automatic approval. */
    public static final String AUTO_APPROVE_ANNOTATION = "trireme.io/auto-approve";

    private NodeAgentNames() {}

    /** The cluster DNS address of a Service range: its tenth, if it has one. */
    public static Optional<IpAddress> findClusterDns(IpRange serviceRange) {
        return serviceRange.size().compareTo(BigInteger.TEN) > 0
                ? Optional.of(serviceRange.nth(BigInteger.TEN))
                : Optional.empty();
    }
}
