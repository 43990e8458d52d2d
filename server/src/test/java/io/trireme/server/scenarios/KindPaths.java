package io.trireme.server.scenarios;

import io.trireme.api.GroupVersionKind;
import io.trireme.api.kinds.catalog.BuiltInKinds;
import io.trireme.api.resource.ResourceDefinition;

import java.util.SortedMap;
import java.util.TreeMap;

/** Where objects live of which a recording tells the kind alone. */
final class KindPaths {
    private static final SortedMap<String, ResourceDefinition> BY_KIND = byKind();

    private KindPaths() {}

    /**
     * Of kinds in several groups the core group's is meant, of several stable versions the last.
     */
    private static SortedMap<String, ResourceDefinition> byKind() {
        var all = new TreeMap<String, ResourceDefinition>();
        for (var one : BuiltInKinds.definitions()) {
            all.merge(
                    one.kind().kind(),
                    one,
                    (known, other) -> replaces(other.kind(), known.kind()) ? other : known);
        }
        return all;
    }

    private static boolean replaces(GroupVersionKind other, GroupVersionKind known) {
        return other.group().equals(known.group())
                && other.version().matches("v\\d+")
                && (!known.version().matches("v\\d+")
                        || other.version().compareTo(known.version()) > 0);
    }

    /**
     * The path of all objects of a kind, or of those of a namespace.
     *
     * @param namespace empty for all; of no meaning for kinds that have none
     */
    static String collection(String kind, String namespace) {
        var one = definition(kind);
        String root =
                one.kind().group().isEmpty()
                        ? "/api/" + one.kind().version()
                        : "/apis/" + one.kind().group() + "/" + one.kind().version();
        String within = one.namespaced() && !namespace.isEmpty() ? "/namespaces/" + namespace : "";
        return root + within + "/" + one.plural();
    }

    private static ResourceDefinition definition(String kind) {
        var found = BY_KIND.get(kind);
        if (found == null) {
            throw new IllegalArgumentException("no kind is called " + kind);
        }
        return found;
    }
}
