package io.trireme.node.offline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.client.json.ObjectCodec;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.util.Map;

/** An upgraded agent that reboots without a server finds its pod and all that the pod mounts. */
final class ReleasedSavedStateTest {
    @Test
    void podAndItsObjectsAreFound() throws IOException {
        try (var zip =
                FileSystems.newFileSystem(Path.of("src/test/resources/released/0.4.0/agent.zip"))) {
            var files = new StateFiles(zip.getPath("agent/saved-state"));

            Pod pod = ObjectCodec.fromTree(files.readAll(StateKey.PODS).getFirst(), Pod.class);
            var claim = read(files, PersistentVolumeClaim.class, "default", "data");
            String volume = claim.getSpec().getVolumeName();

            assertEquals("writer", pod.getMetadata().getName());
            assertTrue(ResumablePods.isCandidate(pod));
            assertEquals(
                    "/var/lib/trireme-volumes/" + volume,
                    read(files, PersistentVolume.class, "", volume).getSpec().getLocal().getPath());
            assertEquals(
                    Map.of("greeting", "hello"),
                    read(files, ConfigMap.class, "default", "settings").getData());
        }
    }

    private static <T extends HasMetadata> T read(
            StateFiles files, Class<T> kind, String namespace, String name) {
        return ObjectCodec.fromTree(
                files.read(StateKey.ofObject(kind, namespace, name)).orElseThrow().getFirst(),
                kind);
    }
}
