package io.trireme.node.kubelet.probe;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.apiserver.metrics.MetricSource;
import io.trireme.apiserver.metrics.PrometheusText;
import io.trireme.node.kubelet.pod.ProbeKind;

import java.time.Duration;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The results and durations of the probes of running containers. Any thread may call it. */
public final class ProbeMetrics implements MetricSource {
    private static final String TOTAL = "prober_probe_total";
    private static final String DURATION = "prober_probe_duration_seconds";
    private static final double[] BOUNDS = {.005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10};
    private static final List<String> DURATION_LABELS =
            List.of("container", "namespace", "pod", "probe_type");
    private static final List<String> TOTAL_LABELS =
            List.of("container", "namespace", "pod", "pod_uid", "probe_type", "result");

    /** A pod's name is in use by one pod at a time, so the key is unique without the uid. */
    private record Key(String container, String namespace, String pod, ProbeKind kind) {}

    private static final class Series {
        final String podUid;
        final String containerId;
        final Map<CheckResult.Outcome, Long> results = new EnumMap<>(CheckResult.Outcome.class);
        final long[] buckets = new long[BOUNDS.length + 1];
        double seconds;

        Series(String podUid, String containerId) {
            this.podUid = podUid;
            this.containerId = containerId;
        }
    }

    private final Map<Key, Series> series = new LinkedHashMap<>();

    synchronized void record(
            Pod pod, CheckTarget target, ProbeKind kind, CheckResult result, Duration took) {
        var metadata = pod.getMetadata();
        var key =
                new Key(target.spec().getName(), metadata.getNamespace(), metadata.getName(), kind);
        Series one =
                series.compute(
                        key,
                        (_, known) ->
                                known != null && known.containerId.equals(target.containerId())
                                        ? known
                                        : new Series(metadata.getUid(), target.containerId()));
        double seconds = took.toNanos() / 1e9;
        int bucket = 0;
        while (bucket < BOUNDS.length && seconds > BOUNDS[bucket]) {
            bucket++;
        }
        one.results.merge(result.outcome(), 1L, Long::sum);
        one.buckets[bucket]++;
        one.seconds += seconds;
    }

    synchronized void remove(String containerId) {
        series.values().removeIf(one -> one.containerId.equals(containerId));
    }

    @Override
    public synchronized void print(PrometheusText text) {
        text.head(DURATION, "Duration of probes in seconds.", "histogram");
        series.forEach((key, one) ->
                text.histogram(
                        DURATION,
                        DURATION_LABELS,
                        List.of(key.container(), key.namespace(), key.pod(), key.kind().title()),
                        BOUNDS,
                        one.buckets,
                        one.seconds));
        text.head(TOTAL, "Probes of a container, by result.", "counter");
        series.forEach((key, one) -> printResults(text, key, one));
    }

    private static void printResults(PrometheusText text, Key key, Series one) {
        for (var result : one.results.entrySet()) {
            String name =
                    switch (result.getKey()) {
                        case SUCCESS -> "successful";
                        case FAILURE -> "failed";
                        case UNKNOWN -> "unknown";
                    };
            text.sample(
                    TOTAL,
                    TOTAL_LABELS,
                    List.of(
                            key.container(),
                            key.namespace(),
                            key.pod(),
                            one.podUid,
                            key.kind().title(),
                            name),
                    result.getValue().doubleValue());
        }
    }
}
