package io.trireme.deploy.addons;

import io.trireme.api.GroupVersion;

import java.util.Locale;

/**
 * The identity of an object, which is the same in all versions of its API.
 *
 * @param namespace empty for a cluster-scoped object
 */
record ObjectRef(String group, String kind, String namespace, String name) {
    static ObjectRef of(String apiVersion, String kind, String namespace, String name) {
        return new ObjectRef(GroupVersion.parse(apiVersion).group(), kind, namespace, name);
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

    @Override
    public String toString() {
        return kind.toLowerCase(Locale.ROOT)
                + " "
                + (namespace.isEmpty() ? "" : namespace + "/")
                + name;
    }
}
