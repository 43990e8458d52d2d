package io.trireme.operations.upgrade;

import io.trireme.operations.Operation;
import io.trireme.operations.Plan;
import io.trireme.operations.Progress;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The workers that an upgrade or its undoing has missed. Pure, and stored as JSON.
 *
 * @param seen the id of the last operation that has been taken into account
 * @param upgrade the last one that finished
 * @param behind the workers that lack its package
 * @param ahead the workers that may still run a build that was undone
 * @param failed why a worker did not catch up; it is not tried again
 */
record Stragglers(
        String seen,
        Optional<Upgrade> upgrade,
        List<String> behind,
        List<String> ahead,
        SortedMap<String, String> failed) {
    static final Stragglers NONE =
            new Stragglers("", Optional.empty(), List.of(), List.of(), new TreeMap<>());

    /** The state after an operation of any kind. */
    Stragglers after(Operation operation) {
        String id = operation.header().id();
        Plan plan = operation.plan();
        Progress end = operation.progress();
        boolean catchUp = plan.kind().equals(UpgradePlan.CATCH_UP);
        if (operation.active()
                || id.equals(seen)
                || !(catchUp || plan.kind().equals(Upgrade.KIND))) {
            return this;
        }
        boolean finished = end.phase() == Progress.Phase.FINISHED;
        if (finished && !catchUp) {
            return new Stragglers(
                    id, Upgrade.find(plan), end.skipped(), List.of(), new TreeMap<>());
        }
        Stragglers next = this;
        if (catchUp && end.skipped().isEmpty()) {
            String worker = plan.steps().getFirst().task().machine();
            next = finished ? without(worker) : failing(worker, end.cause());
        }
        return new Stragglers(
                id,
                upgrade,
                next.behind,
                Stream.concat(next.ahead.stream(), end.notUndone().stream()).distinct().toList(),
                next.failed);
    }

    List<String> waiting() {
        return Stream.concat(ahead.stream(), behind.stream()).distinct().toList();
    }

    /** A worker that is in both lists is rolled back first. */
    Stragglers without(String worker) {
        return ahead.contains(worker)
                ? new Stragglers(seen, upgrade, behind, minus(ahead, worker), failed)
                : new Stragglers(seen, upgrade, minus(behind, worker), ahead, failed);
    }

    Stragglers failing(String worker, String reason) {
        var reasons = new TreeMap<>(failed);
        reasons.put(worker, reason);
        return new Stragglers(seen, upgrade, minus(behind, worker), minus(ahead, worker), reasons);
    }

    private static List<String> minus(List<String> names, String name) {
        return names.stream().filter(one -> !one.equals(name)).toList();
    }
}
