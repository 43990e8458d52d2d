package io.trireme.chaos.report;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * A scenario's samples in buckets of equal length, so that a report's size does not depend on the
 * request rate. A request belongs to the bucket in which it ended.
 *
 * @param buckets those that have requests, ordered by function and time
 */
record SampleBuckets(Duration length, Duration step, List<Bucket> buckets) {
    private static final int BUCKETS_MAX = 240;

    /** The latencies are those of the successful requests, and zero if there is none. */
    record Bucket(
            Measured of,
            Duration start,
            int ok,
            int failed,
            int unknown,
            Duration median,
            Duration max) {}

    static SampleBuckets of(ScenarioResult scenario) {
        var ends = new ArrayList<>(List.of(scenario.duration(), Duration.ofSeconds(1)));
        scenario.faults().forEach(fault -> ends.add(fault.end()));
        scenario.samples().forEach(sample -> ends.add(end(sample)));
        Duration length = ends.stream().max(Comparator.naturalOrder()).orElseThrow();
        long step = roundUp(Math.max(100, length.toMillis() / BUCKETS_MAX));
        var buckets = new ArrayList<Bucket>();
        for (Measured function : Measured.values()) {
            var grouped = new TreeMap<Long, List<Sample>>();
            for (Sample sample : scenario.samples()) {
                if (sample.of() == function) {
                    long start =
                            Math.clamp(end(sample).toMillis(), 0, length.toMillis() - 1)
                                    / step
                                    * step;
                    grouped.computeIfAbsent(start, _ -> new ArrayList<>()).add(sample);
                }
            }
            grouped.forEach((start, samples) -> buckets.add(bucket(function, start, samples)));
        }
        return new SampleBuckets(length, Duration.ofMillis(step), buckets);
    }

    List<Bucket> of(Measured function) {
        return buckets.stream().filter(bucket -> bucket.of() == function).toList();
    }

    /** The least of 1, 2, 5, 10, 20, 50 … that is not below the number. */
    static long roundUp(long number) {
        return LongStream.iterate(1, power -> power * 10)
                .flatMap(power -> LongStream.of(power, 2 * power, 5 * power))
                .filter(round -> round >= number)
                .findFirst()
                .orElseThrow();
    }

    private static Duration end(Sample sample) {
        return sample.start().plus(sample.latency());
    }

    private static Bucket bucket(Measured function, long startMillis, List<Sample> samples) {
        List<Duration> latencies =
                samples.stream()
                        .filter(sample -> sample.status() == Sample.Status.OK)
                        .map(Sample::latency)
                        .sorted()
                        .toList();
        int ok = latencies.size();
        int unknown =
                (int) samples.stream().filter(s -> s.status() == Sample.Status.UNKNOWN).count();
        return new Bucket(
                function,
                Duration.ofMillis(startMillis),
                ok,
                samples.size() - ok - unknown,
                unknown,
                ok == 0 ? Duration.ZERO : latencies.get(ok / 2),
                ok == 0 ? Duration.ZERO : latencies.getLast());
    }
}
