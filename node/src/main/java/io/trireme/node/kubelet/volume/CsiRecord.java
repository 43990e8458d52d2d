package io.trireme.node.kubelet.volume;

import io.trireme.api.volume.CsiVolumeId;
import io.trireme.client.json.MalformedObjectException;
import io.trireme.client.json.ObjectCodec;
import io.trireme.common.io.Durable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The record of a CSI volume in a pod's directory. It is written before each step that must be
 * undone, and is all that a teardown needs.
 *
 * @param name of the PersistentVolume, or of the pod's inline volume
 * @param attached whether the node reports the volume as in use
 * @param published whether the driver may have been asked to publish it
 */
record CsiRecord(
        String driver,
        String handle,
        String name,
        boolean inline,
        boolean block,
        boolean attached,
        boolean published) {
    private static final String DIRECTORY = "csi-volumes";
    private static final String SUFFIX = ".json";
    private static final Path PLUGIN = Path.of("plugins", "kubernetes.io", "csi");

    static List<CsiRecord> readAll(Path podDirectory) throws IOException {
        var records = new ArrayList<CsiRecord>();
        try (var files = Files.newDirectoryStream(podDirectory.resolve(DIRECTORY), "*" + SUFFIX)) {
            for (Path file : files) {
                try {
                    records.add(ObjectCodec.read(Files.readAllBytes(file), CsiRecord.class));
                } catch (MalformedObjectException e) {
                    throw new IOException(file + " is damaged: " + e.getMessage(), e);
                }
            }
        } catch (NoSuchFileException _) {
            return List.of();
        }
        return records;
    }

    CsiVolumeId id() {
        return new CsiVolumeId(driver, handle);
    }

    CsiRecord asPublished() {
        return new CsiRecord(driver, handle, name, inline, block, attached, true);
    }

    /** Where the driver publishes the volume, relative to the kubelet's directory. */
    Path target(String podUid) {
        return block
                ? PLUGIN.resolve("volumeDevices", "publish", name, podUid)
                : Path.of("pods", podUid, "volumes", "kubernetes.io~csi", name, "mount");
    }

    /** Where the driver stages the volume, relative to the kubelet's directory. */
    Path staging() {
        return block
                ? PLUGIN.resolve("volumeDevices", "staging", name)
                : PLUGIN.resolve(driver, id().handleHash(), "globalmount");
    }

    /** The stock kubelet's {@code vol_data.json}, which some drivers read. */
    byte[] volumeData(String node) {
        return ObjectCodec.write(
                new TreeMap<>(
                        Map.of(
                                "attachmentID", id().attachmentName(node),
                                "driverName", driver,
                                "nodeName", node,
                                "specVolID", name,
                                "volumeHandle", handle,
                                "volumeLifecycleMode", inline ? "Ephemeral" : "Persistent")));
    }

    /** Replaces the file atomically and durably. */
    void write(Path podDirectory) throws IOException {
        Path file = file(podDirectory);
        Durable.createDirectories(file.getParent());
        Durable.write(file, ObjectCodec.write(this));
    }

    Path file(Path podDirectory) {
        return podDirectory.resolve(DIRECTORY, id().attachmentName("") + SUFFIX);
    }

    Path mountingMarker(Path podDirectory) {
        return podDirectory.resolve(DIRECTORY, id().attachmentName("") + ".mounting");
    }
}
