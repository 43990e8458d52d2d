package io.trireme.metrics.usage;

/** A pod's namespace and name. */
public record PodName(String namespace, String name) implements Comparable<PodName> {
    /** Keeps hash maps fast when a kubelet reports names that collide. */
    @Override
    public int compareTo(PodName other) {
        int order = namespace.compareTo(other.namespace);
        return order != 0 ? order : name.compareTo(other.name);
    }
}
