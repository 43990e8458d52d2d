package io.trireme.node.kubelet.deviceplugin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.chaos.disk.PowerCutDisk;
import io.trireme.node.kubelet.plugin.PodRecords;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

@Tag("root")
final class DeviceRecordsPowerCutTest {
    @Test
    void resourcesAllocationsAndReleasesSurvive(@TempDir Path root) throws IOException {
        try (var disk = PowerCutDisk.mount(root)) {
            var held = List.of(new DeviceAllocation("app", "test.io/gpu", List.of("a"), "", false));
            var before = new PodRecords<>(root, "devices.json", DeviceAllocation[].class);
            new KnownResources(root.resolve("known")).add("test.io/gpu");
            before.write("old", held);
            before.write("old", List.of());
            before.write("new", held);

            disk.restoreOnlySynced();

            var after = new PodRecords<>(root, "devices.json", DeviceAllocation[].class);
            after.restore(Set.of("old", "new"));
            assertEquals(held, after.of("new"));
            assertEquals(List.of(), after.ofOthers("new"));
            var known = new KnownResources(root.resolve("known"));
            known.restore();
            assertEquals(Set.of("test.io/gpu"), known.names());
        }
    }
}
