package io.trireme.apiserver.registry.custom;

import io.trireme.api.definition.DefinitionStatus;
import io.trireme.apiserver.registry.object.Clock;
import io.trireme.apiserver.registry.object.ObjectMeta;
import io.trireme.common.loop.Work;

import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Accepts the names of CustomResourceDefinitions and establishes them, as Kubernetes' API server
 * does. Nothing that takes long is done beside it, so that a new definition is served soon; those
 * that are being deleted are {@link DefinitionCleanup}'s.
 */
public final class DefinitionUpkeep implements Work {
    private final StoredDefinitions definitions;
    private final Clock clock;

    /** By group, the definitions in which the last round found nothing to change. */
    private Map<String, List<ObjectNode>> settled = Map.of();

    public DefinitionUpkeep(StoredDefinitions definitions, Clock clock) {
        this.definitions = definitions;
        this.clock = clock;
    }

    @Override
    public void run() throws InterruptedException {
        // Names conflict only within a group.
        var groups = new TreeMap<String, List<ObjectNode>>();
        for (var crd : definitions.kept()) {
            groups.computeIfAbsent(
                            crd.path("spec").path("group").asString(""), _ -> new ArrayList<>())
                    .add(crd);
        }
        var unchanged = new TreeMap<String, List<ObjectNode>>();
        for (var group : groups.entrySet()) {
            var before = List.copyOf(group.getValue());
            // Outlines of unchanged definitions are the same objects, so comparing them is cheap.
            if (!before.equals(settled.get(group.getKey()))) {
                accept(group.getValue());
            }
            if (before.equals(group.getValue())) {
                unchanged.put(group.getKey(), before);
            }
        }
        settled = unchanged;
    }

    private void accept(List<ObjectNode> all) throws InterruptedException {
        for (int i = 0; i < all.size(); i++) {
            var crd = all.get(i);
            if (!ObjectMeta.deleting(crd)) {
                all.set(
                        i,
                        definitions.change(
                                crd,
                                "status",
                                copy -> DefinitionStatus.accept(copy, all, clock.seconds())));
            }
        }
    }
}
