package io.trireme.operations.addons;

import io.trireme.api.GroupVersion;

import tools.jackson.databind.JsonNode;

import java.util.Locale;

/**
 * The identity of an object, which is the same in all versions of its API.
 *
 * @param namespace empty for a cluster-scoped object
 */
record ObjectRef(String group, String kind, String namespace, String name) {
    static ObjectRef of(JsonNode object) {
        return new ObjectRef(
                GroupVersion.parse(object.path("apiVersion").asString()).group(),
                object.path("kind").asString(),
                object.at("/metadata/namespace").asString(""),
                object.at("/metadata/name").asString());
    }

    /** The kind with its group, such as {@code Deployment.apps} or {@code Secret}. */
    String groupKind() {
        return group.isEmpty() ? kind : kind + "." + group;
    }

    boolean hasKind(String groupKind) {
        return groupKind().equals(groupKind);
    }

    ObjectRef inNamespace(String other) {
        return new ObjectRef(group, kind, other, name);
    }

    /** The identity of an object that a manifest names, once its kind's scope is known. */
    ObjectRef scoped(boolean namespaced, String defaultNamespace) {
        return inNamespace(!namespaced ? "" : namespace.isEmpty() ? defaultNamespace : namespace);
    }

    @Override
    public String toString() {
        return kind.toLowerCase(Locale.ROOT)
                + " "
                + (namespace.isEmpty() ? "" : namespace + "/")
                + name;
    }
}
