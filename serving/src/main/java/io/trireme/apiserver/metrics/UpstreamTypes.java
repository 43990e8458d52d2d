package io.trireme.apiserver.metrics;

import java.util.Set;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The types and buckets that Kubernetes and CoreDNS give to those of their metrics that Trireme
 * keeps in a Dropwizard registry, which cannot express them.
 */
final class UpstreamTypes {
    private static final Set<String> COUNTERS_WITHOUT_SUFFIX =
            Set.of(
                    "kubelet_evictions",
                    "kubelet_certificate_manager_client_expiration_renew_errors",
                    "kubelet_server_expiration_renew_errors");

    private static final double[] PROMETHEUS_DEFAULT = {
        .005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10
    };
    private static final double[] WORK_QUEUE = exponential(1e-8, 10, 10);
    private static final double[] FROM_ONE_MILLISECOND = exponential(0.001, 2, 15);
    private static final double[] DNS = exponential(0.00025, 2, 16);
    private static final double[] RUNTIME_OPERATION = exponential(0.005, 2.5, 14);
    private static final double[] POD_START = {
        0.5, 1, 2, 3, 4, 5, 6, 8, 10, 20, 30, 45, 60, 120, 180, 240, 300, 360, 480, 600, 900, 1200,
        1800, 2700, 3600
    };
    private static final double[] NETWORK_PROGRAMMING =
            Stream.of(
                            DoubleStream.of(0.25, 0.5),
                            linear(1, 1, 59),
                            linear(60, 5, 12),
                            linear(120, 30, 7))
                    .flatMapToDouble(part -> part)
                    .toArray();

    private UpstreamTypes() {}

    static boolean isCounter(String family) {
        return family.endsWith("_total") || COUNTERS_WITHOUT_SUFFIX.contains(family);
    }

    /** The upper bounds of a histogram's buckets, in seconds. The caller must not change them. */
    static double[] bounds(String family) {
        return switch (family) {
            case "workqueue_queue_duration_seconds", "workqueue_work_duration_seconds" ->
                    WORK_QUEUE;
            case "kubelet_pod_start_duration_seconds" -> POD_START;
            case "kubelet_runtime_operations_duration_seconds" -> RUNTIME_OPERATION;
            case "kubeproxy_network_programming_duration_seconds" -> NETWORK_PROGRAMMING;
            case "coredns_dns_request_duration_seconds" -> DNS;
            default ->
                    family.startsWith("kubeproxy_") || family.startsWith("scheduler_")
                            ? FROM_ONE_MILLISECOND
                            : PROMETHEUS_DEFAULT;
        };
    }

    /** Repeated multiplication gives the same rounding errors, and so the same labels, as Go's. */
    private static double[] exponential(double first, double factor, int count) {
        return DoubleStream.iterate(first, bound -> bound * factor).limit(count).toArray();
    }

    private static DoubleStream linear(int first, int step, int count) {
        return IntStream.range(0, count).mapToDouble(i -> first + i * step);
    }
}
