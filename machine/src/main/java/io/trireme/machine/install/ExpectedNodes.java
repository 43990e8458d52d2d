package io.trireme.machine.install;

import io.trireme.api.names.IpRange;
import io.trireme.config.ConfigException;
import io.trireme.controllers.nodeipam.ClusterCidrs;

import java.io.IOException;

/** The pod range of {@code init --expected-nodes}. */
public final class ExpectedNodes {
    private static final String KEY = "cluster-cidr";

    /** Together with the reserve, they fit into the 65,536 parts that a range can have. */
    private static final int NODES_MAX = 50_000;

    /** Wider ranges would contain the default Service ranges. */
    private static final int V4_LENGTH_MIN = 9;

    private static final int V6_LENGTH_MIN = 39;

    private ExpectedNodes() {}

    /**
     * Widens the default range. A range that the operator chose is only checked.
     *
     * @throws ConfigException if the nodes do not fit
     */
    public static MachineSpec apply(MachineSpec spec, int nodes) throws IOException {
        if (nodes < 1 || nodes > NODES_MAX) {
            throw new ConfigException(
                    "--expected-nodes is %d, but must be from 1 to %d".formatted(nodes, NODES_MAX));
        }
        MachineSpec sized =
                spec.settings().containsKey(KEY)
                        ? spec
                        : spec.withDefault(KEY, widen(ranges(spec).blocks().getFirst(), nodes));
        int room = ranges(sized).nodesMax();
        if (room < nodes) {
            throw new ConfigException(
                    "cluster-cidr %s has room for %d nodes, but --expected-nodes is %d; pass --set with a wider cluster-cidr, or with a higher node-cidr-mask-size-ipv4 or -ipv6"
                            .formatted(sized.settings().get(KEY), room, nodes));
        }
        return sized;
    }

    /** The reserve of a quarter keeps the nodes below the warning of {@code trireme status}. */
    private static String widen(ClusterCidrs.Block usual, int nodes) {
        int bits = Integer.SIZE - Integer.numberOfLeadingZeros(nodes + Math.ceilDiv(nodes, 4) - 1);
        IpRange range = usual.range();
        int length =
                Math.clamp(
                        (long) usual.nodeLength() - bits,
                        range.address().isV4() ? V4_LENGTH_MIN : V6_LENGTH_MIN,
                        range.length());
        return new IpRange(range.address(), length, false).masked().toString();
    }

    private static ClusterCidrs ranges(MachineSpec spec) throws IOException {
        return ServerSettings.chosen(spec)
                .validate()
                .network()
                .clusterCidrs()
                .orElseThrow(() -> new ConfigException("--expected-nodes needs a cluster-cidr"));
    }
}
