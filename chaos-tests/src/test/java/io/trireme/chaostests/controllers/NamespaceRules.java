package io.trireme.chaostests.controllers;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** A namespace goes last, with nothing left in it, and nothing comes after it. */
public final class NamespaceRules implements Rules {
    private final Map<String, Set<String>> contents = new HashMap<>();
    private final Map<String, Long> goneAt = new HashMap<>();
    private final List<String> found = new ArrayList<>();

    @Override
    public void check(ObjectChange change) {
        String namespace = change.id().namespace();
        if (change.is(ObjectId.NAMESPACES) && change.json().isEmpty()) {
            checkEnd(change.id().name(), change.revision());
        } else if (!namespace.isEmpty()) {
            var objects = contents.computeIfAbsent(namespace, _ -> new TreeSet<>());
            if (change.json().isEmpty()) {
                objects.remove(change.id().toString());
            } else if (objects.add(change.id().toString()) && goneAt.containsKey(namespace)) {
                found.add(
                        "%s came at %d, and its namespace went at %d"
                                .formatted(change.id(), change.revision(), goneAt.get(namespace)));
            }
        }
    }

    private void checkEnd(String namespace, long revision) {
        var left = contents.getOrDefault(namespace, Set.of());
        if (!left.isEmpty()) {
            found.add("%s went at %d and left %s".formatted(namespace, revision, left));
        }
        goneAt.put(namespace, revision);
    }

    @Override
    public List<String> violations() {
        return List.copyOf(found);
    }
}
