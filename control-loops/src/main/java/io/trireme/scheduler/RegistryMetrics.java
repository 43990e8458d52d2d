package io.trireme.scheduler;

import com.codahale.metrics.Counter;
import com.codahale.metrics.MetricRegistry;

import io.trireme.scheduler.framework.SchedulerObserver;

import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** The metrics of a scheduler that is opened without an observer. */
final class RegistryMetrics implements SchedulerObserver {
    private final Map<Result, Counter> attempts = new EnumMap<>(Result.class);
    private final com.codahale.metrics.Timer algorithm;
    private final AtomicInteger pending = new AtomicInteger();

    RegistryMetrics(MetricRegistry metrics) {
        for (Result result : Result.values()) {
            attempts.put(
                    result,
                    metrics.counter(
                            "scheduler_schedule_attempts_total{result=\""
                                    + result.name().toLowerCase(Locale.ROOT)
                                    + "\"}"));
        }
        algorithm = metrics.timer("scheduler_scheduling_algorithm_duration_seconds");
        metrics.gauge("scheduler_pending_pods", () -> pending::get);
    }

    @Override
    public void attemptFinished(String profile, Result result, long nanos) {
        attempts.get(result).inc();
    }

    @Override
    public void algorithmFinished(long nanos) {
        algorithm.update(nanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public void sizesChanged(Sizes sizes) {
        pending.set(sizes.active() + sizes.backoff() + sizes.unschedulable());
    }
}
