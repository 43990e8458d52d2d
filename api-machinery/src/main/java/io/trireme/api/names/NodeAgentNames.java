package io.trireme.api.names;

import java.math.BigInteger;
import java.util.Optional;

/** The names and addresses on which servers and node agents agree. */
public final class NodeAgentNames {
    /** The group of bootstrap tokens that may join nodes. */
    public static final String BOOTSTRAP_GROUP = "system:bootstrappers:trireme:nodes";

    /** With the value "true", it opts a kubelet-serving CSR in to automatic approval. */
    public static final String AUTO_APPROVE_ANNOTATION = "trireme.io/auto-approve";

    /** On a Node: the seconds after which its Lease should expire, for fast node failover. */
    public static final String LEASE_DURATION_ANNOTATION = "trireme.io/lease-duration-seconds";

    /** On a Node: the cluster's setting {@code node-fence}, unless that is off. */
    public static final String FENCE_ANNOTATION = "trireme.io/node-fence";

    public static final String FENCE_WATCHDOG = "watchdog";

    /** On a Node, with any value: its agent may be away, so fast node failover waits longer. */
    public static final String MAINTENANCE_ANNOTATION = "trireme.io/maintenance";

    /** The value of {@link #MAINTENANCE_ANNOTATION} that the Raft leader sets and removes. */
    public static final String MAINTENANCE_BY_OPERATION = "operation";

    /** On a Node of an external cloud provider: the agent's addresses, separated by a comma. */
    public static final String PROVIDED_IP_ANNOTATION = "alpha.kubernetes.io/provided-node-ip";

    /**
     * On the EndpointSlice of the Service {@code kubernetes}: where servers listen, each as {@code
     * ADDRESS/PORT}, separated by a comma. Agents let no Service take these.
     */
    public static final String SERVER_PORTS_ANNOTATION = "trireme.io/server-ports";

    /** The only namespace whose Services may have the cluster DNS address. */
    public static final String DNS_NAMESPACE = "kube-system";

    /** The domain of {@link #kubeletName}. It exists only in certificates, not in DNS. */
    public static final String KUBELET_DOMAIN = ".kubelet.trireme.internal";

    /**
     * On a Node: the time of a renewal of its Lease, and the address of a second machine that saw
     * it.
     */
    public static final String DUPLICATE_ANNOTATION = "trireme.io/duplicate";

    /**
     * A request header: the position that the server's history must continue, or it responds with
     * 503.
     */
    public static final String POSITION_HEADER = "trireme-position";

    private NodeAgentNames() {}

    /**
     * The name that API servers accept in a kubelet's serving certificate in place of the node's
     * address. A node on a server's machine uses it: a certificate for that address would also be
     * valid for the API server.
     */
    public static String kubeletName(String nodeName) {
        return nodeName + KUBELET_DOMAIN;
    }

    /** The cluster DNS address of a Service range: its tenth, if it has one. */
    public static Optional<IpAddress> findClusterDns(IpRange serviceRange) {
        return serviceRange.size().compareTo(BigInteger.TEN) > 0
                ? Optional.of(serviceRange.nth(BigInteger.TEN))
                : Optional.empty();
    }
}
