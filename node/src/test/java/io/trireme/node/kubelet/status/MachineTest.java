package io.trireme.node.kubelet.status;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

final class MachineTest {
    @Test
    void hugePagesHaveKubernetesNames(@TempDir Path sys) throws IOException {
        Files.writeString(
                Files.createDirectory(sys.resolve("hugepages-2048kB")).resolve("nr_hugepages"),
                "512\n");
        Files.writeString(
                Files.createDirectory(sys.resolve("hugepages-1048576kB")).resolve("nr_hugepages"),
                "0\n");
        assertEquals("{hugepages-1Gi=0, hugepages-2Mi=1Gi}", Machine.hugePages(sys).toString());
        assertEquals(Map.of(), Machine.hugePages(sys.resolve("missing")));
    }
}
