package io.trireme.node.kubelet.plugin;

import io.trireme.client.json.ObjectCodec;
import io.trireme.common.io.Durable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * A durable list of records for each pod, as a JSON file in the pod's directory. Only a pod's
 * worker writes its list; any thread may read.
 */
public final class PodRecords<T> {
    private final Path podsDirectory;
    private final String fileName;
    private final Class<T[]> type;
    private final Map<String, List<T>> byPod = new ConcurrentSkipListMap<>();

    /** By pod UID. Such a pod may hold any device. */
    private final Map<String, Exception> unreadable = new ConcurrentSkipListMap<>();

    public PodRecords(Path kubeletDirectory, String fileName, Class<T[]> type) {
        this.podsDirectory = kubeletDirectory.resolve("pods");
        this.fileName = fileName;
        this.type = type;
    }

    public void restore(Set<String> podUids) {
        for (String uid : podUids) {
            try {
                byPod.put(uid, List.of(ObjectCodec.read(Files.readAllBytes(file(uid)), type)));
            } catch (NoSuchFileException _) {
                // The pod has no devices.
            } catch (IOException | RuntimeException e) {
                unreadable.put(uid, e);
            }
        }
    }

    public List<T> of(String podUid) {
        return byPod.getOrDefault(podUid, List.of());
    }

    /**
     * @throws DeviceException if the records of another pod are unreadable
     */
    public List<T> ofOthers(String podUid) {
        unreadable.keySet().stream()
                .filter(uid -> !uid.equals(podUid))
                .forEach(this::requireReadable);
        return byPod.entrySet().stream()
                .filter(pod -> !pod.getKey().equals(podUid))
                .flatMap(pod -> pod.getValue().stream())
                .toList();
    }

    public void requireReadable(String podUid) {
        Exception cause = unreadable.get(podUid);
        if (cause != null) {
            throw new DeviceException(
                    "cannot read " + file(podUid) + "; delete the pod with that UID", cause);
        }
    }

    /** Replaces a pod's records. An empty list removes the file. */
    public void write(String podUid, List<T> records) {
        if (records.equals(of(podUid)) && !unreadable.containsKey(podUid)) {
            return;
        }
        Path file = file(podUid);
        try {
            Path directory =
                    Durable.createDirectories(
                            file.getParent(),
                            PosixFilePermissions.asFileAttribute(
                                    PosixFilePermissions.fromString("rwxr-x---")));
            if (records.isEmpty()) {
                Files.deleteIfExists(file);
                Durable.sync(directory);
                byPod.remove(podUid);
            } else {
                Durable.write(file, ObjectCodec.write(records));
                byPod.put(podUid, List.copyOf(records));
            }
        } catch (IOException e) {
            throw new DeviceException("cannot write " + file, e);
        }
        unreadable.remove(podUid);
    }

    private Path file(String podUid) {
        return podsDirectory.resolve(podUid).resolve(fileName);
    }
}
