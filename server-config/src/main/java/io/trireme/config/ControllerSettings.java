package io.trireme.config;

import io.trireme.controllers.ControllerManagerConfig;
import io.trireme.controllers.horizontalpodautoscaler.AutoscalerConfig;
import io.trireme.controllers.nodelifecycle.NodeLifecycleConfig;
import io.trireme.controllers.podgc.PodGcConfig;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The enabled controllers, and their timeouts and rates. The keys have the names and meanings of
 * kube-controller-manager's options. Use the same values on all servers, because any of them may
 * lead.
 *
 * @param disabled names of controllers that do not run
 * @param failover how quickly pods leave a lost node
 */
public record ControllerSettings(
        SortedSet<String> disabled,
        NodeLifecycleConfig nodeLifecycle,
        PodGcConfig podGc,
        AutoscalerConfig autoscaler,
        NodeFailover failover) {
    private static final String CONTROLLERS = "controllers";
    private static final String ALL = "*";
    private static final String GRACE_PERIOD = "node-monitor-grace-period";
    private static final String STARTUP_GRACE_PERIOD = "node-startup-grace-period";
    private static final Duration EARLIER_GRACE_PERIOD = Duration.ofSeconds(40);
    private static final String HPA = "horizontal-pod-autoscaler-";
    private static final double EVICTION_RATE_MAX = 1_000;
    private static final Duration PERIOD_MIN = Duration.ofSeconds(1);
    private static final Duration PERIOD_MAX = Duration.ofDays(1);

    public ControllerSettings {
        disabled = Collections.unmodifiableSortedSet(new TreeSet<>(disabled));
    }

    static ControllerSettings load(Settings settings) {
        var failover = NodeFailover.load(settings);
        return new ControllerSettings(
                disabled(settings.texts(CONTROLLERS)),
                nodeLifecycle(settings, failover),
                podGc(settings),
                autoscaler(settings),
                failover);
    }

    /**
     * As kube-controller-manager reads its option: a name stands for a controller, {@code -name}
     * for one that does not run, and {@code *} for all that are not named.
     */
    private static SortedSet<String> disabled(List<String> entries) {
        var disabled = new TreeSet<String>();
        if (entries.isEmpty()) {
            return disabled;
        }
        List<String> known = ControllerManagerConfig.controllerNames();
        List<String> chosen = entries.stream().map(String::strip).toList();
        for (String entry : chosen) {
            String name = entry.startsWith("-") ? entry.substring(1) : entry;
            if (!entry.equals(ALL) && !known.contains(name)) {
                throw new ConfigException(
                        "%s has \"%s\", but no controller has that name; the controllers are %s"
                                .formatted(CONTROLLERS, entry, String.join(", ", known)));
            }
        }
        for (String name : known) {
            boolean runs =
                    chosen.contains(name) || (chosen.contains(ALL) && !chosen.contains("-" + name));
            if (!runs) {
                disabled.add(name);
            }
        }
        if (disabled.size() == known.size()) {
            throw new ConfigException(
                    CONTROLLERS
                            + " disables every controller; add \"*\" to enable all that are not"
                            + " listed");
        }
        return disabled;
    }

    private static NodeLifecycleConfig nodeLifecycle(Settings settings, NodeFailover failover) {
        var usual = NodeLifecycleConfig.DEFAULT;
        // A configuration that was valid with the earlier default stays valid.
        Duration givenStartup = settings.duration(STARTUP_GRACE_PERIOD, usual.gracePeriod());
        boolean justBelow =
                givenStartup.compareTo(EARLIER_GRACE_PERIOD) >= 0
                        && givenStartup.compareTo(usual.gracePeriod()) < 0;
        Duration grace =
                settings.duration(
                        GRACE_PERIOD,
                        justBelow ? givenStartup : usual.gracePeriod(),
                        PERIOD_MIN,
                        PERIOD_MAX);
        // One that is not given follows the other where that is longer.
        Duration startupPreset = usual.withGracePeriod(grace).startupGracePeriod();
        Duration startup =
                settings.duration(STARTUP_GRACE_PERIOD, startupPreset, PERIOD_MIN, PERIOD_MAX);
        if (startup.compareTo(grace) < 0) {
            throw new ConfigException(
                    STARTUP_GRACE_PERIOD + " must not be shorter than " + GRACE_PERIOD);
        }
        return new NodeLifecycleConfig(
                grace,
                startup,
                settings.decimal(
                        "node-eviction-rate", usual.evictionsPerSecond(), 0, EVICTION_RATE_MAX),
                failover.fastGracePeriod(),
                nodeFence(settings));
    }

    private static boolean nodeFence(Settings settings) {
        String name = settings.text("node-fence", "off");
        return switch (name) {
            // YAML reads a bare off as false.
            case "off", "false" -> false;
            case "watchdog" -> true;
            default ->
                    throw new ConfigException(
                            "node-fence is \"" + name + "\", but must be off or watchdog");
        };
    }

    private static PodGcConfig podGc(Settings settings) {
        var usual = PodGcConfig.DEFAULT;
        return new PodGcConfig(
                usual.period(),
                usual.quarantine(),
                settings.number(
                        "terminated-pod-gc-threshold",
                        usual.finishedPodsMax(),
                        0,
                        Integer.MAX_VALUE));
    }

    private static AutoscalerConfig autoscaler(Settings settings) {
        var usual = AutoscalerConfig.DEFAULT;
        return new AutoscalerConfig(
                settings.duration(HPA + "sync-period", usual.syncPeriod(), PERIOD_MIN, PERIOD_MAX),
                settings.duration(
                        HPA + "downscale-stabilization",
                        usual.downscaleStabilization(),
                        Duration.ZERO,
                        PERIOD_MAX),
                settings.decimal(HPA + "tolerance", usual.tolerance(), 0, 1),
                settings.duration(
                        HPA + "cpu-initialization-period",
                        usual.cpuInitialization(),
                        Duration.ZERO,
                        PERIOD_MAX),
                settings.duration(
                        HPA + "initial-readiness-delay",
                        usual.initialReadinessDelay(),
                        Duration.ZERO,
                        PERIOD_MAX));
    }

    /** Returns a copy of the configuration with these settings applied. */
    public ControllerManagerConfig applyTo(ControllerManagerConfig config) {
        return config.withDisabled(disabled)
                .withNodeLifecycle(nodeLifecycle)
                .withPodGc(podGc)
                .withAutoscaler(autoscaler);
    }
}
