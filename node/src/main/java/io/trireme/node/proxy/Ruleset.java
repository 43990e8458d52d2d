package io.trireme.node.proxy;

import io.trireme.client.ObjectKey;
import io.trireme.node.linux.NftObject;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The desired content of the table. The cost of an update depends on the Services that changed, not
 * on the number of all Services. Not thread-safe.
 */
final class Ruleset {
    private final FrontendRules.Layout layout;
    private final Map<ObjectKey, List<FrontendPlan>> services = new HashMap<>();

    /** The claims to each frontend, sorted by precedence. Only the first has rules. */
    private final Map<Frontend, List<FrontendPlan>> claims = new HashMap<>();

    /** The number of users of each object in the table; never zero. */
    private final Map<NftObject, Integer> references = new LinkedHashMap<>();

    /**
     * The result of an update.
     *
     * @param udpBackends for each UDP frontend that changed, the backends that flows may still use
     * @param conflicts the claims to these Services' frontends that have no effect
     */
    record Change(
            List<NftObject> added,
            List<NftObject> deleted,
            Map<Frontend, List<Backend>> udpBackends,
            List<Conflict> conflicts) {}

    record Conflict(Frontend frontend, ObjectKey winner, ObjectKey loser) {}

    Ruleset(LocalNode node, FrontendRules.Layout layout) {
        this.layout = layout;
        BaseRules.of(node).forEach(object -> references.put(object, 1));
    }

    FrontendRules.Layout layout() {
        return layout;
    }

    List<NftObject> objects() {
        return List.copyOf(references.keySet());
    }

    /** Replaces the frontends of some Services. A deleted Service has none. */
    Change update(Map<ObjectKey, ServicePlan> plans) {
        var previous = new LinkedHashMap<Frontend, Optional<FrontendPlan>>();
        plans.forEach((service, plan) -> replaceClaims(service, plan.frontends(), previous));
        var deltas = new LinkedHashMap<NftObject, Integer>();
        var udpBackends = new LinkedHashMap<Frontend, List<Backend>>();
        previous.forEach((frontend, before) -> {
            Optional<FrontendPlan> after = winner(frontend);
            if (after.equals(before)) {
                return;
            }
            before.ifPresent(plan -> count(plan, -1, deltas));
            after.ifPresent(plan -> count(plan, 1, deltas));
            if (frontend.protocol() == Frontend.Protocol.UDP) {
                udpBackends.put(
                        frontend, after.map(plan -> plan.port().serving()).orElse(List.of()));
            }
        });
        var change =
                new Change(
                        new ArrayList<>(),
                        new ArrayList<>(),
                        udpBackends,
                        conflicts(previous.keySet()));
        deltas.forEach((object, delta) -> addReferences(object, delta, change));
        return change;
    }

    /** Records in {@code previous} the winner of each frontend before its first change. */
    private void replaceClaims(
            ObjectKey service,
            List<FrontendPlan> plans,
            Map<Frontend, Optional<FrontendPlan>> previous) {
        for (FrontendPlan old : services.getOrDefault(service, List.of())) {
            previous.computeIfAbsent(old.frontend(), this::winner);
            List<FrontendPlan> others = claims.get(old.frontend());
            others.remove(old);
            if (others.isEmpty()) {
                claims.remove(old.frontend());
            }
        }
        for (FrontendPlan plan : plans) {
            previous.computeIfAbsent(plan.frontend(), this::winner);
            List<FrontendPlan> all =
                    claims.computeIfAbsent(plan.frontend(), _ -> new ArrayList<>(1));
            all.add(plan);
            all.sort(FrontendPlan.PRECEDENCE);
        }
        services.compute(service, (_, _) -> plans.isEmpty() ? null : plans);
    }

    private Optional<FrontendPlan> winner(Frontend frontend) {
        return Optional.ofNullable(claims.get(frontend)).map(List::getFirst);
    }

    private List<Conflict> conflicts(Set<Frontend> frontends) {
        var conflicts = new LinkedHashSet<Conflict>();
        for (Frontend frontend : frontends) {
            for (FrontendPlan claim : claims.getOrDefault(frontend, List.of())) {
                ObjectKey winner = winner(frontend).orElseThrow().port().service();
                if (!claim.port().service().equals(winner)) {
                    conflicts.add(new Conflict(frontend, winner, claim.port().service()));
                }
            }
        }
        return List.copyOf(conflicts);
    }

    private void count(FrontendPlan plan, int delta, Map<NftObject, Integer> deltas) {
        FrontendRules.of(plan, layout).forEach(object -> deltas.merge(object, delta, Integer::sum));
    }

    private void addReferences(NftObject object, int delta, Change change) {
        int before = references.getOrDefault(object, 0);
        if (before + delta > 0) {
            references.put(object, before + delta);
            if (before == 0) {
                change.added().add(object);
            }
        } else if (references.remove(object) != null) {
            change.deleted().add(object);
        }
    }
}
