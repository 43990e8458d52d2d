package io.trireme.node.kubelet.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.NFSVolumeSource;
import io.trireme.node.kubelet.reference.FakeNode;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.util.List;

final class NfsMounterTest {
    @ParameterizedTest
    @CsvSource({
        "nfs.example.com, nfs.example.com:/a b",
        "2001:db8::1, [2001:db8::1]:/a b",
        "[2001:db8::1], [2001:db8::1]:/a b"
    })
    void exportAndOptionsAreSingleArguments(String server, String export) {
        var use = new PodVolume(FakeNode.pod("u", ""), null, false, null);
        var mounter =
                new NfsMounter(
                        use,
                        "v",
                        new NFSVolumeSource("/a b", true, server),
                        List.of("hard", "nfsvers=4.1"));

        assertEquals(
                List.of("mount", "-t", "nfs", "-o", "hard,nfsvers=4.1,ro", "--", export, "/target"),
                mounter.command(Path.of("/target")));
    }
}
