package io.trireme.scheduler.framework;

import io.trireme.api.pod.Amounts;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Amounts of resources, with fields for the common ones. Amounts are never negative and sums
 * saturate.
 *
 * @param scalars extended resources and huge pages, in name order
 */
public record Resources(
        long milliCpu, long memory, long ephemeralStorage, Map<String, Long> scalars) {
    public static final String EPHEMERAL_STORAGE = "ephemeral-storage";
    public static final Resources NONE = new Resources(0, 0, 0, Map.of());
    private static final Set<String> NOT_SCALAR =
            Set.of(Amounts.CPU, Amounts.MEMORY, Amounts.PODS, EPHEMERAL_STORAGE);

    public static Resources of(Amounts amounts) {
        var scalars = new TreeMap<String, Long>();
        amounts.byName()
                .forEach((name, amount) -> {
                    if (amount > 0 && isScalar(name)) {
                        scalars.put(name, amount);
                    }
                });
        return new Resources(
                Math.max(0, amounts.amount(Amounts.CPU)),
                Math.max(0, amounts.amount(Amounts.MEMORY)),
                Math.max(0, amounts.amount(EPHEMERAL_STORAGE)),
                scalars.isEmpty() ? Map.of() : scalars);
    }

    public static boolean isScalar(String name) {
        return !NOT_SCALAR.contains(name);
    }

    public long amount(String name) {
        return switch (name) {
            case Amounts.CPU -> milliCpu;
            case Amounts.MEMORY -> memory;
            case EPHEMERAL_STORAGE -> ephemeralStorage;
            default -> scalars.getOrDefault(name, 0L);
        };
    }

    Resources plus(Resources other) {
        return combine(other, 1);
    }

    /** Exact only if this is not {@link #saturated}. */
    Resources minus(Resources other) {
        return combine(other, -1);
    }

    boolean saturated() {
        return milliCpu == Long.MAX_VALUE
                || memory == Long.MAX_VALUE
                || ephemeralStorage == Long.MAX_VALUE
                || scalars.containsValue(Long.MAX_VALUE);
    }

    private Resources combine(Resources other, int sign) {
        Map<String, Long> sums = scalars;
        if (!other.scalars.isEmpty()) {
            sums = new TreeMap<>(scalars);
            for (var entry : other.scalars.entrySet()) {
                sums.merge(entry.getKey(), sign * entry.getValue(), Amounts::saturatedSum);
            }
        }
        return new Resources(
                Amounts.saturatedSum(milliCpu, sign * other.milliCpu),
                Amounts.saturatedSum(memory, sign * other.memory),
                Amounts.saturatedSum(ephemeralStorage, sign * other.ephemeralStorage),
                sums);
    }
}
