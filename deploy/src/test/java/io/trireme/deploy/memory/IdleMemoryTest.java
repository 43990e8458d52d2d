package io.trireme.deploy.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import com.sun.management.HotSpotDiagnosticMXBean;

import org.junit.jupiter.api.Test;

import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.stream.Stream;

final class IdleMemoryTest {
    private static List<String> options() {
        var vm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        return Stream.of("MinHeapFreeRatio", "MaxHeapFreeRatio", "G1PeriodicGCInterval")
                .map(name -> vm.getVMOption(name).getValue())
                .toList();
    }

    @Test
    void theJvmAcceptsAReleaseAndGetsItsOptionsBack() throws Exception {
        List<String> before = options();
        var memory = new IdleMemory();
        try {
            memory.beginRelease();
            assertNotEquals(before, options());
        } finally {
            memory.endRelease();
        }
        assertEquals(before, options());
    }
}
