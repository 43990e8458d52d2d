package io.trireme.machine.cluster;

import io.trireme.config.HostPort;
import io.trireme.machine.cluster.ClusterLayout.Member;

/**
 * The addresses of a local cluster with real nodes. They exist only in the cluster's network
 * namespaces, so all such clusters can use the same ones.
 */
public record AddressPlan(ClusterLayout layout) {
    public static final String MACHINE_RANGE = "172.30.0.0/24";
    public static final String GATEWAY = "172.30.0.1";
    public static final String POD_RANGE = "10.244.0.0/16";
    public static final String SERVICE_RANGE = "10.96.0.0/16";
    public static final String LOAD_BALANCER_RANGE = "203.0.113.0/24";
    public static final String API_SERVICE = "10.96.0.1";
    public static final String DNS_SERVICE = "10.96.0.10";

    private static final String MACHINE_PREFIX = "172.30.0.";
    private static final int FIRST_SERVER = 11;
    private static final int FIRST_NODE = 101;
    private static final int API_PORT = 6443;

    /** Each server has its own address, because a Service's endpoints share one port. */
    public HostPort api(Member server) {
        return new HostPort(
                MACHINE_PREFIX + (FIRST_SERVER + layout.servers().indexOf(server)), API_PORT);
    }

    public String node(String name) {
        return MACHINE_PREFIX + (FIRST_NODE + layout.nodes().indexOf(name));
    }
}
