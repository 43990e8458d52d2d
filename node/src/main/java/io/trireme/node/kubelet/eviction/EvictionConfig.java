package io.trireme.node.kubelet.eviction;

import io.trireme.api.text.Durations;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The kubelet's {@code --eviction-*} flags.
 *
 * @param transitionPeriod how long a pressure condition outlasts its cause
 * @param maxPodGracePeriod of an eviction for a soft threshold; negative for the pod's own
 */
public record EvictionConfig(
        List<Threshold> thresholds, Duration transitionPeriod, Duration maxPodGracePeriod) {
    public static final String HARD_DEFAULT =
            "memory.available<100Mi,nodefs.available<10%,nodefs.inodesFree<5%,imagefs.available<15%,imagefs.inodesFree<5%";

    /** The flags that list signals, as they were typed. */
    public record Flags(String hard, String soft, String softGracePeriod, String minimumReclaim) {}

    public EvictionConfig {
        thresholds = List.copyOf(thresholds);
    }

    /**
     * @throws IllegalArgumentException with a message that names the flag
     */
    public static EvictionConfig parse(
            Flags flags, Duration transitionPeriod, Duration maxPodGracePeriod) {
        var hard = parse("--eviction-hard", flags.hard(), "<", Level::parse);
        var soft = parse("--eviction-soft", flags.soft(), "<", Level::parse);
        var gracePeriods =
                parse(
                        "--eviction-soft-grace-period",
                        flags.softGracePeriod(),
                        "=",
                        EvictionConfig::duration);
        var reclaims =
                parse("--eviction-minimum-reclaim", flags.minimumReclaim(), "=", Level::parse);
        var thresholds = new ArrayList<Threshold>();
        for (Signal signal : Signal.values()) {
            Signal named = signal == Signal.PODS_MEMORY ? Signal.MEMORY : signal;
            Level reclaim = reclaims.getOrDefault(named, Level.ZERO);
            if (isEnabled(hard.get(named))) {
                thresholds.add(new Threshold(signal, hard.get(named), Optional.empty(), reclaim));
            }
            if (isEnabled(soft.get(named))) {
                if (!gracePeriods.containsKey(named)) {
                    throw new IllegalArgumentException(
                            "--eviction-soft-grace-period must have a period for "
                                    + named.flagName);
                }
                thresholds.add(
                        new Threshold(
                                signal,
                                soft.get(named),
                                Optional.of(gracePeriods.get(named)),
                                reclaim));
            }
        }
        return new EvictionConfig(thresholds, transitionPeriod, maxPodGracePeriod);
    }

    /** The amount of a signal's capacity that its hard threshold keeps free. */
    public long hardLevel(Signal signal, long capacity) {
        return thresholds.stream()
                .filter(threshold -> threshold.isHard() && threshold.signal() == signal)
                .mapToLong(threshold -> threshold.level().of(capacity))
                .sum();
    }

    /** As in Kubernetes, 0% and 100% disable a threshold. */
    private static boolean isEnabled(Level level) {
        return level != null && !level.equals(Level.ZERO) && level.percent() < 100;
    }

    private static <T> Map<Signal, T> parse(
            String flag, String text, String separator, Function<String, T> value) {
        var values = new EnumMap<Signal, T>(Signal.class);
        for (String entry : text.split(",", -1)) {
            if (entry.isBlank()) {
                continue;
            }
            String[] parts = entry.split(separator, 2);
            try {
                if (parts.length < 2) {
                    throw new IllegalArgumentException("expected SIGNAL" + separator + "VALUE");
                }
                values.put(Signal.parse(parts[0].strip()), value.apply(parts[1].strip()));
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        "%s has \"%s\": %s".formatted(flag, entry, e.getMessage()), e);
            }
        }
        return values;
    }

    private static Duration duration(String text) {
        return Durations.parse(text)
                .filter(duration -> !duration.isNegative())
                .orElseThrow(
                        () -> new IllegalArgumentException("expected a duration such as 1m30s"));
    }
}
