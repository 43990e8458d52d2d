package io.trireme.node.kubelet.stats;

import java.time.Instant;
import java.util.List;

/** The traffic of a network namespace, without its loopback and virtual devices. */
public record NetworkStats(Instant time, List<Interface> interfaces) {
    public NetworkStats {
        interfaces = List.copyOf(interfaces);
    }

    /** The counters of one network interface. */
    public record Interface(String name, Counters received, Counters transmitted) {}

    /** The counters of one direction. */
    public record Counters(long bytes, long packets, long errors, long dropped) {}
}
