package io.trireme.chaos.life.plan;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** A search for a smaller plan that still fails. It drops rounds first, and then single steps. */
public final class Shortener {
    private Shortener() {}

    /**
     * @param fails runs a plan, and says whether it failed as the original did
     */
    public static Plan shorten(Plan failing, Predicate<Plan> fails) {
        var tried = new HashSet<>(Set.of(failing));
        Plan shortest = failing;
        while (true) {
            Optional<Plan> smaller =
                    candidates(shortest).stream().filter(tried::add).filter(fails).findFirst();
            if (smaller.isEmpty()) {
                return shortest;
            }
            shortest = smaller.get();
        }
    }

    /** The cheapest come first: a life ends with the round that failed, which often fails alone. */
    private static List<Plan> candidates(Plan plan) {
        List<Round> rounds = plan.rounds();
        var candidates = new ArrayList<Plan>();
        for (int kept = 1; kept < rounds.size(); kept *= 2) {
            candidates.add(plan.withRounds(rounds.subList(rounds.size() - kept, rounds.size())));
        }
        withoutOne(rounds).forEach(fewer -> candidates.add(plan.withRounds(fewer)));
        for (int i = 0; i < rounds.size(); i++) {
            for (List<PlannedStep> fewer : withoutOne(rounds.get(i).steps())) {
                var changed = new ArrayList<>(rounds);
                changed.set(i, new Round(fewer));
                candidates.add(plan.withRounds(changed));
            }
        }
        return candidates;
    }

    private static <T> List<List<T>> withoutOne(List<T> all) {
        var lists = new ArrayList<List<T>>();
        for (int i = 0; all.size() > 1 && i < all.size(); i++) {
            var fewer = new ArrayList<>(all);
            fewer.remove(i);
            lists.add(fewer);
        }
        return lists;
    }
}
