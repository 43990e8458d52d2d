package io.trireme.node.kubelet.worker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

final class CpuSideChannelsTest {
    @Test
    void onlyTheThermalCountersThatExistAreListed(@TempDir Path cpus) throws IOException {
        Path first = Files.createDirectories(cpus.resolve("cpu0/thermal_throttle"));
        Path last = Files.createDirectories(cpus.resolve("cpu12/thermal_throttle"));
        Files.createDirectories(cpus.resolve("cpu1/topology"));
        Files.writeString(cpus.resolve("possible"), "0-12");

        assertEquals(List.of(first.toString(), last.toString()), CpuSideChannels.paths(cpus));
    }
}
