package io.trireme.server.scheduling;

import io.trireme.apiserver.metrics.LabelledMetrics;
import io.trireme.apiserver.metrics.LabelledMetrics.Counter;
import io.trireme.apiserver.metrics.LabelledMetrics.Gauge;
import io.trireme.apiserver.metrics.LabelledMetrics.Histogram;
import io.trireme.apiserver.metrics.MetricSource;
import io.trireme.apiserver.metrics.PrometheusText;
import io.trireme.scheduler.framework.ExtensionPoint;
import io.trireme.scheduler.framework.Profile;
import io.trireme.scheduler.framework.SchedulerObserver;
import io.trireme.scheduler.framework.Status;

import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.DoubleStream;

/** The {@code scheduler_*} metrics, with kube-scheduler's names, labels and buckets. */
final class SchedulerMetrics implements SchedulerObserver, MetricSource {
    private static final double NANOS_PER_SECOND = 1e9;

    /** Higher counts share the label value {@code 15+}. */
    private static final int ATTEMPTS_LABEL_MAX = 15;

    private final LabelledMetrics metrics = new LabelledMetrics();
    private final Counter attempts =
            metrics.counter(
                    "scheduler_schedule_attempts_total",
                    "Attempts to schedule a pod, by result.",
                    "profile",
                    "result");
    private final Histogram attemptSeconds =
            metrics.histogram(
                    "scheduler_scheduling_attempt_duration_seconds",
                    "Duration of an attempt, including the binding.",
                    doubling(0.001, 15),
                    "profile",
                    "result");
    private final Histogram algorithmSeconds =
            metrics.histogram(
                    "scheduler_scheduling_algorithm_duration_seconds",
                    "Duration of filtering and scoring for one pod.",
                    doubling(0.001, 15));
    private final Histogram extensionPointSeconds =
            metrics.histogram(
                    "scheduler_framework_extension_point_duration_seconds",
                    "Duration of all plugins of an extension point.",
                    doubling(0.0001, 12),
                    "extension_point",
                    "profile",
                    "status");
    private final Histogram podSeconds =
            metrics.histogram(
                    "scheduler_pod_scheduling_sli_duration_seconds",
                    "Time from a pod's arrival in the queue to its binding.",
                    doubling(0.01, 20),
                    "attempts");
    private final Histogram podAttempts =
            metrics.histogram(
                    "scheduler_pod_scheduling_attempts",
                    "Attempts that a scheduled pod needed.",
                    doubling(1, 5));
    private final Counter incoming =
            metrics.counter(
                    "scheduler_queue_incoming_pods_total",
                    "Pods added to a queue, by cause.",
                    "event",
                    "queue");
    private final Gauge pending =
            metrics.gauge("scheduler_pending_pods", "Pending pods, by queue.", "queue");
    private final Gauge unschedulable =
            metrics.gauge(
                    "scheduler_unschedulable_pods",
                    "Waiting pods that a plugin rejected.",
                    "plugin",
                    "profile");
    private final Gauge cache =
            metrics.gauge("scheduler_cache_size", "Objects in the scheduler's cache.", "type");
    private final Histogram victims =
            metrics.histogram(
                    "scheduler_preemption_victims",
                    "Victims chosen by one preemption.",
                    doubling(1, 7));
    private final LongAdder preemptions = new LongAdder();

    SchedulerMetrics(List<Profile> profiles) {
        for (Profile profile : profiles) {
            for (Result result : Result.values()) {
                attempts.initialize(profile.schedulerName(), label(result));
            }
        }
        sizesChanged(Sizes.EMPTY);
    }

    private static double[] doubling(double first, int count) {
        return DoubleStream.iterate(first, bound -> bound * 2).limit(count).toArray();
    }

    private static String label(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    @Override
    public void attemptFinished(String profile, Result result, long nanos) {
        attempts.increment(profile, label(result));
        attemptSeconds.observe(nanos / NANOS_PER_SECOND, profile, label(result));
    }

    @Override
    public void algorithmFinished(long nanos) {
        algorithmSeconds.observe(nanos / NANOS_PER_SECOND);
    }

    @Override
    public void extensionPointFinished(
            String profile, ExtensionPoint point, Status.Code code, long nanos) {
        extensionPointSeconds.observe(
                nanos / NANOS_PER_SECOND, point.label(), profile, code.label());
    }

    @Override
    public void podScheduled(int attemptCount, long nanos) {
        podAttempts.observe(attemptCount);
        podSeconds.observe(
                nanos / NANOS_PER_SECOND,
                attemptCount < ATTEMPTS_LABEL_MAX
                        ? Integer.toString(attemptCount)
                        : ATTEMPTS_LABEL_MAX + "+");
    }

    @Override
    public void podQueued(SchedulerObserver.Queue queue, String event) {
        incoming.increment(event, label(queue));
    }

    @Override
    public void unschedulablePodsChanged(String profile, String plugin, int delta) {
        unschedulable.add(delta, plugin, profile);
    }

    @Override
    public void preemptionAttempted() {
        preemptions.increment();
    }

    @Override
    public void preemptionVictims(int count) {
        victims.observe(count);
    }

    @Override
    public void sizesChanged(Sizes sizes) {
        pending.of("active").set(sizes.active());
        pending.of("backoff").set(sizes.backoff());
        pending.of("unschedulable").set(sizes.unschedulable());
        pending.of("gated").set(sizes.gated());
        cache.of("nodes").set(sizes.nodes());
        cache.of("pods").set(sizes.pods());
        cache.of("assumed_pods").set(sizes.assumedPods());
    }

    @Override
    public void print(PrometheusText text) {
        metrics.print(text);
        String name = "scheduler_preemption_attempts_total";
        text.head(name, "Attempts to preempt for a pod.", "counter");
        text.sample(name, List.of(), List.of(), preemptions.doubleValue());
    }
}
