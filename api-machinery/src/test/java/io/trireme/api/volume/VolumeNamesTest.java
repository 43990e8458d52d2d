package io.trireme.api.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

final class VolumeNamesTest {
    @Test
    void csiNamesAreThoseOfKubernetes() {
        var id = new CsiVolumeId("b", "a");

        assertEquals(
                "csi-ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad",
                id.attachmentName("c"));
        assertEquals(
                Optional.of(new CsiVolumeId("d.io", "x^y/z")),
                CsiVolumeId.parse("kubernetes.io/csi/d.io^x^y/z"));
        assertEquals(Optional.empty(), CsiVolumeId.parse("kubernetes.io/iscsi/a^b"));
    }

    @Test
    void errorTextCannotAddAResultAndTheAnnotationIsBounded() {
        var results = new TreeMap<String, String>();
        for (int i = 1000; i < 2000; i++) {
            results.put("pvc-" + i, "cannot remove\npvc-9=Removed\n" + "x".repeat(5000));
        }
        String annotation = LocalVolumeProtocol.format(results);

        assertTrue(annotation.length() < 32 * 1024);
        assertEquals(
                results.headMap("pvc-1100").keySet(),
                LocalVolumeProtocol.parse(Map.of("k", annotation), "k").keySet());
    }
}
