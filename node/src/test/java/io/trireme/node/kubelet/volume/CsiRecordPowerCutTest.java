package io.trireme.node.kubelet.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.chaos.disk.PowerCutDisk;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

@Tag("root")
final class CsiRecordPowerCutTest {
    @Test
    void recordInANewPodDirectorySurvives(@TempDir Path root) throws IOException {
        try (var disk = PowerCutDisk.mount(root)) {
            Path pod = Files.createDirectories(root.resolve("pods/uid"));
            var record = new CsiRecord("driver", "handle", "pv", false, false, true, false);
            record.write(pod);
            record.asPublished().write(pod);

            disk.restoreOnlySynced();

            assertEquals(List.of(record.asPublished()), CsiRecord.readAll(pod));
        }
    }
}
