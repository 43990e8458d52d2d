package io.trireme.node.kubelet.staticpod;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.client.ObjectKey;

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
     * Returns the unreadable files that may still define a pod, with their faults. A pod does not
     * record its file, so every file counts unless an earlier one defines a pod of that name.
     */
    public SortedMap<String, String> unreadableSources(ObjectKey pod) {
        var sources = new TreeMap<>(unreadable);
        pods.forEach((file, defined) -> {
            if (ObjectKey.of(defined).equals(pod)) {
                sources.tailMap(file).clear();
            }
        });
        return sources;
    }
}
