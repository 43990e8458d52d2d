package io.trireme.controllers.horizontalpodautoscaler;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.trireme.api.pod.PodStates;
import io.trireme.api.pod.Timestamps;
import io.trireme.controllers.horizontalpodautoscaler.Reading.Sample;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Pods by what their metric is worth.
 *
 * @param ready how many have a value that counts
 * @param unready pending ones, and those whose CPU is still that of their start
 * @param missing running ones without a value
 * @param ignored those that fail or go
 */
record PodGroups(
        int ready,
        SortedSet<String> unready,
        SortedSet<String> missing,
        SortedSet<String> ignored) {

    /**
     * @param cpu whether the metric is CPU, of which pods use more while they start
     */
    static PodGroups of(
            List<Pod> pods,
            Map<String, Sample> samples,
            boolean cpu,
            AutoscalerConfig config,
            Instant now) {
        int ready = 0;
        var unready = new TreeSet<String>();
        var missing = new TreeSet<String>();
        var ignored = new TreeSet<String>();
        for (Pod pod : pods) {
            String name = pod.getMetadata().getName();
            Sample sample = samples.get(name);
            if (PodStates.terminating(pod) || PodStates.phase(pod).equals("Failed")) {
                ignored.add(name);
            } else if (PodStates.phase(pod).equals("Pending")) {
                unready.add(name);
            } else if (sample == null) {
                missing.add(name);
            } else if (cpu && starts(pod, sample, config, now)) {
                unready.add(name);
            } else {
                ready++;
            }
        }
        return new PodGroups(ready, unready, missing, ignored);
    }

    /** Whether a pod's CPU is, or may be, that of its start. */
    private static boolean starts(Pod pod, Sample sample, AutoscalerConfig config, Instant now) {
        Optional<PodCondition> ready = PodStates.condition(pod, "Ready");
        Optional<Instant> started = Timestamps.parse(pod.getStatus().getStartTime());
        if (ready.isEmpty() || started.isEmpty()) {
            return true;
        }
        boolean isUnready = "False".equals(ready.get().getStatus());
        Instant since = Timestamps.parse(ready.get().getLastTransitionTime()).orElse(Instant.EPOCH);
        if (started.get().plus(config.cpuInitialization()).isAfter(now)) {
            // Only what was measured wholly after the pod became ready.
            return isUnready || sample.at().isBefore(since.plus(sample.window()));
        }
        // Later on a pod that is unready counts, unless it was never ready.
        return isUnready && started.get().plus(config.initialReadinessDelay()).isAfter(since);
    }
}
