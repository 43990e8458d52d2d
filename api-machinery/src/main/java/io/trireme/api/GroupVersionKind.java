package io.trireme.api;

import static java.util.Objects.requireNonNull;

/** The type of an object. */
public record GroupVersionKind(String group, String version, String kind) {
    public GroupVersionKind {
        requireNonNull(group, "group");
        requireNonNull(version, "version");
        requireNonNull(kind, "kind");
    }

    public GroupVersion groupVersion() {
        return new GroupVersion(group, version);
    }

    // Every request calls these, and the generated ones are slow until C2 has compiled them.
    @Override
    public boolean equals(Object other) {
        return other instanceof GroupVersionKind that
                && kind.equals(that.kind)
                && version.equals(that.version)
                && group.equals(that.group);
    }

    @Override
    public int hashCode() {
        return 31 * (31 * group.hashCode() + version.hashCode()) + kind.hashCode();
    }
}
