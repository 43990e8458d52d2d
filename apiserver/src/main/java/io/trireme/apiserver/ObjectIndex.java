package io.trireme.apiserver;

import io.trireme.api.GroupResource;

import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The names, labels and selectable fields of cached objects. Reading them parses no object. */
public interface ObjectIndex {
    /** One version of an object. */
    interface Entry {
        String namespace();

        String name();

        long revision();

        Map<String, String> labels();

        /** A field that selectors can name, such as {@code spec.nodeName}; empty if unset. */
        String field(String name);

        /** Parses the object. Empty if it has been deleted and compacted meanwhile. */
        Optional<ObjectNode> findTree();
    }

    /**
     * @param namespace empty for all namespaces
     * @return in key order
     */
    List<Entry> list(GroupResource resource, String namespace);

    /**
     * @param namespace empty for cluster-scoped resources
     */
    Optional<Entry> find(GroupResource resource, String namespace, String name);
}
