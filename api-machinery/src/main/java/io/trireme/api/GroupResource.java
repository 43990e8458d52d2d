package io.trireme.api;

import static java.util.Objects.requireNonNull;

/** A resource without a version. It prints as in Kubernetes' messages: {@code deployments.apps}. */
public record GroupResource(String group, String resource) {
    public GroupResource {
        requireNonNull(group, "group");
        requireNonNull(resource, "resource");
    }

    @Override
    public String toString() {
        return group.isEmpty() ? resource : resource + "." + group;
    }

    // Every request calls these, and the generated ones are slow until C2 has compiled them.
    @Override
    public boolean equals(Object other) {
        return other instanceof GroupResource that
                && resource.equals(that.resource)
                && group.equals(that.group);
    }

    @Override
    public int hashCode() {
        return 31 * group.hashCode() + resource.hashCode();
    }
}
