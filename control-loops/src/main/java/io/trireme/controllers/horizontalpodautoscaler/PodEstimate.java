package io.trireme.controllers.horizontalpodautoscaler;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.pod.Amounts;
import io.trireme.controllers.horizontalpodautoscaler.Reading.Sample;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * How many replicas the values of single pods ask for. Pods without a value that counts are assumed
 * to be as they would least change the outcome, so that a lack of knowledge never scales.
 */
sealed interface PodEstimate {
    /**
     * @param milliUsage of a pod on average
     * @param percent of what pods ask for; absent unless that is the measure
     */
    record Replicas(int count, long milliUsage, Optional<Integer> percent) implements PodEstimate {}

    /**
     * @param reason in Kubernetes' words
     */
    record Impossible(String reason) implements PodEstimate {}

    /** What pods use, against a target. */
    interface Measure {
        /** Empty if none of these values can be compared. */
        Optional<Usage> usage(Map<String, Long> milliByPod);

        /** What a pod without a value is taken to use before anything shrinks. */
        long assumed(String pod);
    }

    /**
     * @param ratio of usage to target
     */
    record Usage(double ratio, long milliAverage, Optional<Integer> percent) {}

    /** A target for the average pod, in thousandths. */
    record AverageValue(long milliTarget) implements Measure {
        @Override
        public Optional<Usage> usage(Map<String, Long> milliByPod) {
            long average = sum(milliByPod) / milliByPod.size();
            return Optional.of(
                    new Usage((double) average / milliTarget, average, Optional.empty()));
        }

        @Override
        public long assumed(String pod) {
            return milliTarget;
        }
    }

    /** A target in percent of what pods ask for. */
    record Utilization(int percentTarget, Map<String, Long> requests) implements Measure {
        @Override
        public Optional<Usage> usage(Map<String, Long> milliByPod) {
            var compared = new TreeMap<>(milliByPod);
            compared.keySet().retainAll(requests.keySet());
            long asked =
                    compared.keySet().stream()
                            .mapToLong(requests::get)
                            .reduce(0, Amounts::saturatedSum);
            if (asked == 0) {
                return Optional.empty();
            }
            long used = sum(compared);
            int percent = (int) (used * 100.0 / asked);
            return Optional.of(
                    new Usage(
                            (double) percent / percentTarget,
                            used / milliByPod.size(),
                            Optional.of(percent)));
        }

        @Override
        public long assumed(String pod) {
            return (long) ((double) requests.get(pod) * Math.max(100, percentTarget) / 100);
        }
    }

    private static long sum(Map<String, Long> milliByPod) {
        return milliByPod.values().stream()
                .mapToLong(Long::longValue)
                .reduce(0, Amounts::saturatedSum);
    }

    /** What is wrong before any measure is taken; empty if nothing. */
    static Optional<Impossible> problem(
            List<Pod> pods, PodGroups groups, SortedMap<String, Sample> samples) {
        if (pods.isEmpty()) {
            return Optional.of(
                    new Impossible("no pods returned by selector while calculating replica count"));
        }
        return values(groups, samples).isEmpty()
                ? Optional.of(
                        new Impossible(
                                "did not receive metrics for targeted pods (pods might be"
                                        + " unready)"))
                : Optional.empty();
    }

    private static SortedMap<String, Long> values(
            PodGroups groups, SortedMap<String, Sample> samples) {
        var values = new TreeMap<String, Long>();
        samples.forEach((pod, sample) -> values.put(pod, sample.milliValue()));
        values.keySet().removeAll(groups.ignored());
        values.keySet().removeAll(groups.unready());
        return values;
    }

    /**
     * @param current replicas that the target wants now
     */
    static PodEstimate of(
            int current,
            PodGroups groups,
            SortedMap<String, Sample> samples,
            Measure measure,
            Tolerance tolerance) {
        var values = values(groups, samples);
        Optional<Usage> known = measure.usage(values);
        if (known.isEmpty()) {
            return new Impossible("no metrics returned matched known pods");
        }
        Usage usage = known.get();
        boolean growsWithUnready = !groups.unready().isEmpty() && usage.ratio() > 1.0;
        if (!growsWithUnready && groups.missing().isEmpty()) {
            int count =
                    tolerance.covers(usage.ratio())
                            ? current
                            : ceiling(usage.ratio() * groups.ready());
            return replicas(count, usage);
        }
        if (usage.ratio() < 1.0) {
            groups.missing().forEach(pod -> values.put(pod, measure.assumed(pod)));
        } else if (usage.ratio() > 1.0) {
            groups.missing().forEach(pod -> values.put(pod, 0L));
        }
        if (growsWithUnready) {
            groups.unready().forEach(pod -> values.put(pod, 0L));
        }
        double ratio = measure.usage(values).map(Usage::ratio).orElse(usage.ratio());
        boolean turned =
                (usage.ratio() < 1.0 && ratio > 1.0) || (usage.ratio() > 1.0 && ratio < 1.0);
        if (turned || tolerance.covers(ratio)) {
            return replicas(current, usage);
        }
        int count = ceiling(ratio * values.size());
        boolean contrary = (ratio < 1.0 && count > current) || (ratio > 1.0 && count < current);
        return replicas(contrary ? current : count, usage);
    }

    private static Replicas replicas(int count, Usage usage) {
        return new Replicas(count, usage.milliAverage(), usage.percent());
    }

    /** The next whole number, at most what a count can hold. */
    static int ceiling(double replicas) {
        return (int) Math.min(Integer.MAX_VALUE, Math.ceil(replicas));
    }
}
