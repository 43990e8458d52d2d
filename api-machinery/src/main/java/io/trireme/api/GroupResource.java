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
}
