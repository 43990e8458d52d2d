package io.trireme.controllers.horizontalpodautoscaler;

import java.time.Duration;

/**
 * The settings of the HorizontalPodAutoscaler controller. The defaults are
 * kube-controller-manager's.
 *
 * @param syncPeriod between two syncs of one autoscaler
 * @param downscaleStabilization how long a higher recommendation prevents scaling down, unless a
 *     behavior overrides it
 * @param tolerance the fraction by which a metric may differ from its target without scaling
 * @param cpuInitialization how long after its start a pod's CPU is used only while the pod is ready
 * @param initialReadinessDelay how long after its start a pod that becomes unready is treated as
 *     never ready
 */
public record AutoscalerConfig(
        Duration syncPeriod,
        Duration downscaleStabilization,
        double tolerance,
        Duration cpuInitialization,
        Duration initialReadinessDelay) {
    public static final AutoscalerConfig DEFAULT =
            new AutoscalerConfig(
                    Duration.ofSeconds(15),
                    Duration.ofMinutes(5),
                    0.1,
                    Duration.ofMinutes(5),
                    Duration.ofSeconds(30));

    public AutoscalerConfig {
        if (!syncPeriod.isPositive()) {
            throw new IllegalArgumentException("sync period " + syncPeriod);
        }
        if (downscaleStabilization.isNegative()
                || cpuInitialization.isNegative()
                || initialReadinessDelay.isNegative()) {
            throw new IllegalArgumentException("negative duration");
        }
        if (!(tolerance >= 0)) {
            throw new IllegalArgumentException("tolerance " + tolerance);
        }
    }

    public AutoscalerConfig withSyncPeriod(Duration changed) {
        return new AutoscalerConfig(
                changed,
                downscaleStabilization,
                tolerance,
                cpuInitialization,
                initialReadinessDelay);
    }
}
