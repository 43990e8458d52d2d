package io.trireme.node.kubelet.staticpod;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.client.ObjectKey;

import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The content of the manifest directory.
 *
 * @param pods by file name
 * @param unreadable by file name, the fault of each file of which no valid version is known
 */
public record ManifestScan(SortedMap<String, Pod> pods, SortedMap<String, String> unreadable) {
    public static final ManifestScan EMPTY = new ManifestScan(new TreeMap<>(), new TreeMap<>());

    public boolean defines(String podUid) {
        return pods.values().stream().anyMatch(pod -> pod.getMetadata().getUid().equals(podUid));
    }

    /**
     * Returns the unreadable files that may still define a pod, with their faults. A file does not
     * count if an earlier one defines a pod of that name.
     *
     * @param source the file that last defined the pod; if it is unknown, any file may be that one
     */
    public SortedMap<String, String> unreadableSources(ObjectKey pod, Optional<String> source) {
        var sources = new TreeMap<>(unreadable);
        source.ifPresent(file -> sources.keySet().removeIf(other -> !other.equals(file)));
        pods.forEach((file, defined) -> {
            if (ObjectKey.of(defined).equals(pod)) {
                sources.tailMap(file).clear();
            }
        });
        return sources;
    }
}
