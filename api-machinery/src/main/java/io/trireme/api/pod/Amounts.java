package io.trireme.api.pod;

import io.fabric8.kubernetes.api.model.Quantity;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Amounts of resources by name: cpu in thousandths of a core, all others in their own unit (bytes,
 * pieces), rounded up. A name that is missing counts as zero. Amounts and their sums stop at the
 * largest long.
 */
public record Amounts(SortedMap<String, Long> byName) {
    public static final String CPU = "cpu";
    public static final String MEMORY = "memory";
    public static final String PODS = "pods";
    public static final Amounts NONE = new Amounts(new TreeMap<>());

    private static final BigDecimal LONG_MAX = BigDecimal.valueOf(Long.MAX_VALUE);

    public static Amounts of(Map<String, Quantity> quantities) {
        if (quantities == null || quantities.isEmpty()) {
            return NONE;
        }
        var amounts = new TreeMap<String, Long>();
        quantities.forEach((name, quantity) -> amounts.put(name, amount(name, quantity)));
        return new Amounts(amounts);
    }

    private static long amount(String name, Quantity quantity) {
        BigDecimal value = quantity.getNumericalAmount();
        if (name.equals(CPU)) {
            value = value.movePointRight(3);
        }
        return value.min(LONG_MAX).setScale(0, RoundingMode.CEILING).longValue();
    }

    /** The sum, or the bound of a long that it would pass. */
    public static long saturatedSum(long one, long other) {
        long sum = one + other;
        if (((one ^ sum) & (other ^ sum)) >= 0) {
            return sum;
        }
        return one < 0 ? Long.MIN_VALUE : Long.MAX_VALUE;
    }

    public long amount(String name) {
        return byName.getOrDefault(name, 0L);
    }

    public Amounts plus(Amounts other) {
        return combine(other, 1);
    }

    public Amounts minus(Amounts other) {
        return combine(other, -1);
    }

    /** Whether a sum reached the largest long, so that subtracting from it is not exact. */
    public boolean saturated() {
        return byName.containsValue(Long.MAX_VALUE);
    }

    /** The greater of both, name by name. */
    public Amounts max(Amounts other) {
        var greatest = new TreeMap<>(byName);
        other.byName.forEach((name, amount) -> greatest.merge(name, amount, Math::max));
        return new Amounts(greatest);
    }

    /** These, but where the others have an amount it takes the place of this one. */
    public Amounts with(Amounts others) {
        var all = new TreeMap<>(byName);
        all.putAll(others.byName);
        return new Amounts(all);
    }

    private Amounts combine(Amounts other, int sign) {
        if (other.byName.isEmpty()) {
            return this;
        }
        var sum = new TreeMap<>(byName);
        other.byName.forEach(
                (name, amount) -> sum.merge(name, sign * amount, Amounts::saturatedSum));
        return new Amounts(sum);
    }
}
