package io.trireme.node.kubelet.pod;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.pod.PodOrigin;
import io.trireme.client.json.ObjectCodec;

import org.junit.jupiter.api.Test;

import java.util.Collections;
import java.util.Map;
import java.util.Optional;

final class PodFootprintTest {
    private static String times(int count, String element) {
        return "[" + String.join(",", Collections.nCopies(count, element)) + "]";
    }

    private static Optional<String> rejection(Pod pod, long takenBytes) {
        return PodFootprint.findRejection(pod, takenBytes).map(Problem::message);
    }

    /** A pod of about 1 MiB. */
    private static Pod large(String phase) {
        String text = "t".repeat(250 << 10);
        Pod pod =
                Scene.pod(
                        """
                        {'initContainers':[{'name':'i','args':['%1$s']}],
                         'containers':[{'name':'a','command':['%1$s'],'env':[{'name':'A','value':'%1$s'}]}]}\
                        """
                                .formatted(text));
        pod.getMetadata().setAnnotations(Map.of("template", text));
        pod.getStatus().setPhase(phase);
        return pod;
    }

    @Test
    void containersAndStorageVolumesAreLimited() {
        assertEquals(
                Optional.empty(),
                rejection(
                        Scene.pod(
                                "{'containers':%s,'volumes':%s}"
                                        .formatted(times(256, "{}"), times(2560, "{'secret':{}}"))),
                        0));
        assertEquals(
                Optional.of("Pod was rejected: it has 2561 containers, and the limit is 256"),
                rejection(
                        Scene.pod("{'containers':[{}],'initContainers':" + times(2560, "{}") + "}"),
                        0));
        assertEquals(
                Optional.of(
                        "Pod was rejected: it has 2560 persistent, CSI and NFS volumes, and the limit is 256"),
                rejection(
                        Scene.pod(
                                "{'containers':[{}],'volumes':" + times(2560, "{'nfs':{}}") + "}"),
                        0));
    }

    @Test
    void largePodsFillOnlyTheirShareAndLeaveTheNodeToSmallOnes() {
        Pod large = large("Pending");
        long bytes = PodFootprint.sharedBytes(large);
        long taken = 0;
        for (long offered = 0; offered < 10 * PodFootprint.SHARED_BYTES_MAX; offered += bytes) {
            taken += rejection(large, taken).isEmpty() ? bytes : 0;
        }

        assertEquals(
                Optional.of(
                        "Pod was rejected: its object has 1000 KiB, and the node's other pods above 64 KiB already take 31 of 32 MiB"),
                rejection(large, taken));
        assertEquals(Optional.empty(), rejection(Scene.pod("{'containers':[{}]}"), 2 * taken));
    }

    @Test
    void finishedPodLosesItsLargeFields() {
        Pod pod = large("Succeeded");

        PodFootprint.trim(pod);

        assertTrue(ObjectCodec.write(pod).length < 1000);
        assertEquals("a", pod.getSpec().getContainers().getFirst().getName());
    }

    @Test
    void runningPodAndMirrorPodStayWhole() {
        Pod running = large("Running");
        Pod mirror = large("Failed");
        mirror.getMetadata().setAnnotations(Map.of(PodOrigin.MIRROR, "uid"));

        PodFootprint.trim(running);
        PodFootprint.trim(mirror);

        assertEquals(large("Running"), running);
        assertTrue(PodOrigin.isMirror(mirror));
    }
}
