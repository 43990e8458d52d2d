package io.trireme.controllers.endpointslice;

import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * How many endpoints a zone should have, so that none gets more than a fifth more traffic than the
 * average one.
 *
 * @param wanted its share of the endpoints, at least the fewest it may have
 * @param max so many that every other zone still gets its fewest
 */
record ZoneAllocation(double wanted, int max) {
    private static final double OVERLOAD_MAX = 0.2;

    /** Below this a zone is better off with too few or too many than with a change. */
    private static final double WORTH_MOVING = 0.5;

    /** Empty when there are too few endpoints to give each zone its fewest. */
    static Optional<SortedMap<String, ZoneAllocation>> of(ZoneShares shares, int endpoints) {
        SortedMap<String, Integer> fewest = new TreeMap<>();
        shares.byZone()
                .forEach((zone, share) ->
                        fewest.put(zone, (int) Math.ceil(share * endpoints / (1 + OVERLOAD_MAX))));
        int spare = endpoints - fewest.values().stream().mapToInt(Integer::intValue).sum();
        if (spare < 0) {
            return Optional.empty();
        }
        SortedMap<String, ZoneAllocation> allocations = new TreeMap<>();
        fewest.forEach((zone, min) ->
                allocations.put(
                        zone,
                        new ZoneAllocation(
                                Math.max(shares.byZone().get(zone) * endpoints, min),
                                min + spare)));
        return Optional.of(allocations);
    }

    /**
     * How many endpoints each zone gives to others (positive) or gets from them (negative).
     *
     * @param present endpoints that are meant for each zone now
     */
    static SortedMap<String, Integer> moves(
            SortedMap<String, ZoneAllocation> allocations, Map<String, Integer> present) {
        SortedMap<String, Double> surplus = new TreeMap<>();
        allocations.forEach((zone, allocation) ->
                surplus.put(zone, present.getOrDefault(zone, 0) - allocation.wanted()));
        SortedMap<String, Integer> moves = new TreeMap<>();
        while (true) {
            Comparator<Map.Entry<String, Double>> bySurplus = Map.Entry.comparingByValue();
            var giver = surplus.entrySet().stream().max(bySurplus).orElseThrow();
            var taker = surplus.entrySet().stream().min(bySurplus).orElseThrow();
            double give = giver.getValue();
            double take = -taker.getValue();
            if (give < WORTH_MOVING || take < WORTH_MOVING || (give < 1 && take < 1)) {
                return moves;
            }
            moves.merge(giver.getKey(), 1, Integer::sum);
            moves.merge(taker.getKey(), -1, Integer::sum);
            surplus.merge(giver.getKey(), -1.0, Double::sum);
            surplus.merge(taker.getKey(), 1.0, Double::sum);
        }
    }
}
