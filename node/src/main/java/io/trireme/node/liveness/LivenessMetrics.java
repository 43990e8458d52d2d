package io.trireme.node.liveness;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;

/** The metrics of peer liveness. */
final class LivenessMetrics {
    private static final String PREFIX = "trireme_peer_liveness_";

    final Counter probes;
    final Counter suspicions;
    final Counter hintsSent;
    final Counter hintsReceived;
    volatile int suspectedNodes;
    volatile int unknownNodes;
    volatile boolean cutOff;

    LivenessMetrics(MetricRegistry registry) {
        probes = registry.counter(PREFIX + "probes_total");
        suspicions = registry.counter(PREFIX + "suspicions_total");
        hintsSent = registry.counter(PREFIX + "hints_sent_total");
        hintsReceived = registry.counter(PREFIX + "hints_received_total");
        gauge(registry, "suspected_nodes", () -> suspectedNodes);
        gauge(registry, "unknown_nodes", () -> unknownNodes);
        gauge(registry, "cut_off", () -> cutOff ? 1 : 0);
    }

    private static void gauge(MetricRegistry registry, String name, Gauge<Integer> gauge) {
        registry.remove(PREFIX + name);
        registry.register(PREFIX + name, gauge);
    }
}
