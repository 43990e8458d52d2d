package io.trireme.controllers.horizontalpodautoscaler;

import io.fabric8.kubernetes.api.model.autoscaling.v2.HPAScalingPolicy;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HPAScalingRules;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscalerBehavior;
import io.trireme.controllers.workload.Counts;

import java.time.Duration;
import java.util.stream.LongStream;

/**
 * Holds proposed replicas against what was proposed lately, and against how many there may be and
 * how fast that may change. With a behavior (KEP-853) its rules count; without, scaling up at most
 * doubles the replicas (or makes four), and scaling down waits for its window.
 */
final class ReplicaLimits {
    /**
     * What came of a check, in the words of the condition that tells it.
     *
     * @param held whether the replicas are other than those that were checked
     */
    record Checked(int replicas, boolean held, String reason, String message) {}

    private static final int UNSCALED_MAX = 4;
    private static final int FACTOR_MAX = 2;
    private static final String PERCENT = "Percent";

    private static final String DISABLED = "Disabled";
    private static final String LEAST = "Min";

    private final Observation seen;
    private final ScalingHistory history;

    ReplicaLimits(Observation seen, ScalingHistory history) {
        this.seen = seen;
        this.history = history;
    }

    /** The proposal after those of the stabilization windows had their say. */
    Checked stabilized(int proposal) {
        HorizontalPodAutoscalerBehavior behavior = seen.autoscaler().getSpec().getBehavior();
        Duration standard = seen.config().downscaleStabilization();
        int replicas;
        if (behavior == null) {
            replicas = history.extreme(proposal, standard, seen.now(), Math::max);
        } else {
            int up =
                    history.extreme(
                            proposal,
                            window(behavior.getScaleUp(), Duration.ZERO),
                            seen.now(),
                            Math::min);
            int down =
                    history.extreme(
                            proposal,
                            window(behavior.getScaleDown(), standard),
                            seen.now(),
                            Math::max);
            replicas = Math.min(Math.max(seen.current(), up), down);
        }
        if (replicas == proposal) {
            return new Checked(
                    proposal, false, "ReadyForNewScale", "recommended size matches current size");
        }
        return behavior != null && proposal >= seen.current()
                ? new Checked(
                        replicas,
                        true,
                        "ScaleUpStabilized",
                        "recent recommendations were lower than current one, applying the lowest"
                                + " recent recommendation")
                : new Checked(
                        replicas,
                        true,
                        "ScaleDownStabilized",
                        "recent recommendations were higher than current one, applying the highest"
                                + " recent recommendation");
    }

    private static Duration window(HPAScalingRules rules, Duration otherwise) {
        return rules == null || rules.getStabilizationWindowSeconds() == null
                ? otherwise
                : Duration.ofSeconds(rules.getStabilizationWindowSeconds());
    }

    /** The replicas within the bounds and rates. */
    Checked limited(int replicas) {
        int current = seen.current();
        HorizontalPodAutoscalerBehavior behavior = seen.autoscaler().getSpec().getBehavior();
        if (behavior == null) {
            long fastest = Math.max((long) FACTOR_MAX * current, UNSCALED_MAX);
            return replicas < seen.min() ? tooFew() : atMost(replicas, fastest);
        }
        if (replicas > current) {
            return atMost(replicas, Math.max(current, furthest(behavior.getScaleUp(), 1)));
        }
        if (replicas < current) {
            long slowest = Math.min(current, furthest(behavior.getScaleDown(), -1));
            if (replicas < slowest && slowest > seen.min()) {
                return new Checked(
                        (int) slowest,
                        true,
                        "ScaleDownLimit",
                        "the desired replica count is decreasing faster than the maximum scale"
                                + " rate");
            }
            if (replicas < seen.min()) {
                return tooFew();
            }
        }
        return within(replicas);
    }

    private Checked atMost(int replicas, long fastest) {
        if (replicas > fastest && fastest < seen.max()) {
            return new Checked(
                    (int) fastest,
                    true,
                    "ScaleUpLimit",
                    "the desired replica count is increasing faster than the maximum scale rate");
        }
        return replicas > seen.max()
                ? new Checked(
                        seen.max(),
                        true,
                        "TooManyReplicas",
                        "the desired replica count is more than the maximum replica count")
                : within(replicas);
    }

    private Checked tooFew() {
        return new Checked(
                seen.min(),
                true,
                "TooFewReplicas",
                "the desired replica count is less than the minimum replica count");
    }

    private static Checked within(int replicas) {
        return new Checked(
                replicas,
                false,
                "DesiredWithinRange",
                "the desired count is within the acceptable range");
    }

    /**
     * How far policies let replicas go now.
     *
     * @param direction 1 for the most when adding, -1 for the fewest when removing
     */
    private long furthest(HPAScalingRules rules, int direction) {
        if (DISABLED.equals(rules.getSelectPolicy())) {
            return seen.current();
        }
        LongStream allowed =
                rules.getPolicies().stream().mapToLong(policy -> furthest(policy, direction));
        boolean least = LEAST.equals(rules.getSelectPolicy());
        return (least == direction > 0 ? allowed.min() : allowed.max()).orElse(seen.current());
    }

    private long furthest(HPAScalingPolicy policy, int direction) {
        long before = Counts.saturated(before(policy));
        long change = (long) direction * Counts.orZero(policy.getValue());
        if (!PERCENT.equals(policy.getType())) {
            return before + change;
        }
        // Rounded up when adding, or a small target would never grow.
        long hundredfold = before * Math.max(0, 100 + change);
        return direction > 0 ? Math.ceilDiv(hundredfold, 100) : hundredfold / 100;
    }

    private long before(HPAScalingPolicy policy) {
        return history.replicasBefore(
                seen.current(),
                Duration.ofSeconds(Counts.orZero(policy.getPeriodSeconds())),
                seen.now());
    }
}
