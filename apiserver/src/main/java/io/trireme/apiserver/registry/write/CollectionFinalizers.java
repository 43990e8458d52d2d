package io.trireme.apiserver.registry.write;

import io.trireme.apiserver.registry.object.ObjectMeta;
import io.trireme.apiserver.registry.write.DeleteOptions.Propagation;

import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The finalizers by which the garbage collector learns what to do with an object's dependents. */
final class CollectionFinalizers {
    private static final String ORPHAN = "orphan";
    private static final String FOREGROUND = "foregroundDeletion";

    private CollectionFinalizers() {}

    /**
     * Sets them on an object that is being deleted.
     *
     * @param orphansByDefault whether the kind leaves dependents alone unless it is told otherwise
     * @return whether that changed any
     */
    static boolean set(ObjectNode object, DeleteOptions options, boolean orphansByDefault) {
        var present = ObjectMeta.finalizers(object);
        var wanted = new ArrayList<>(present);
        wanted.removeAll(List.of(ORPHAN, FOREGROUND));
        if (orphans(options, present, orphansByDefault)) {
            wanted.add(ORPHAN);
        }
        if (waitsForDependents(options, present)) {
            wanted.add(FOREGROUND);
        }
        if (Set.copyOf(wanted).equals(Set.copyOf(present))) {
            return false;
        }
        ObjectMeta.setFinalizers(object, wanted);
        return true;
    }

    /** What the request says holds, then what the object's finalizers say, then the kind's way. */
    private static boolean orphans(
            DeleteOptions options, List<String> present, boolean orphansByDefault) {
        if (options.orphanDependents().isPresent()) {
            return options.orphanDependents().get();
        }
        return options.propagation()
                .map(policy -> policy == Propagation.ORPHAN)
                .orElseGet(() ->
                        present.contains(ORPHAN)
                                || (orphansByDefault && !present.contains(FOREGROUND)));
    }

    private static boolean waitsForDependents(DeleteOptions options, List<String> present) {
        if (options.orphanDependents().isPresent()) {
            return false;
        }
        return options.propagation()
                .map(policy -> policy == Propagation.FOREGROUND)
                .orElseGet(() -> present.contains(FOREGROUND) && !present.contains(ORPHAN));
    }
}
