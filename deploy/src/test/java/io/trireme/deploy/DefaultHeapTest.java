package io.trireme.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;

/** The heap that the trireme script gives a server, on machines that are faked by files. */
@Timeout(60)
final class DefaultHeapTest {
    @TempDir private Path system;

    private void write(String file, String content) throws IOException {
        Files.createDirectories(system.resolve(file).getParent());
        Files.writeString(system.resolve(file), content + "\n");
    }

    private String heap(long machineMib, Map<String, String> environment) throws Exception {
        write("proc/meminfo", "MemTotal:   " + machineMib * 1024 + " kB\nMemFree:   1 kB");
        var command = new ProcessBuilder("bash", "../trireme", "server-options");
        command.environment().keySet().removeIf(name -> name.startsWith("TRIREME_"));
        command.environment().put("TRIREME_SYSTEM_ROOT", system.toString());
        command.environment().putAll(environment);
        var process = command.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, process.waitFor(), output);
        return output.lines().filter(line -> line.startsWith("-Xmx")).collect(Collectors.joining());
    }

    @ParameterizedTest
    @CsvSource({"1024, -Xmx512m", "3000, -Xmx1024m", "16384, -Xmx4096m", "262144, -Xmx31744m"})
    void theHeapFollowsTheMachine(long machineMib, String option) throws Exception {
        assertEquals(option, heap(machineMib, Map.of()));
    }

    @Test
    void theServersOfALocalClusterShareTheQuarter() throws Exception {
        assertEquals("-Xmx2048m", heap(24576, Map.of("TRIREME_LOCAL_CLUSTER", "1")));
    }

    @Test
    void theLowestLimitOfACgroupAndItsParentsApplies() throws Exception {
        write("proc/self/cgroup", "0::/a.slice/b.service");
        write("sys/fs/cgroup/a.slice/b.service/memory.max", "max");
        write("sys/fs/cgroup/a.slice/memory.max", Long.toString(6L << 30));
        assertEquals("-Xmx1536m", heap(65536, Map.of()));
    }

    @Test
    void aContainersLimitInCgroupV1Applies() throws Exception {
        write("proc/self/cgroup", "5:cpu,cpuacct:/\n4:memory:/docker/abc");
        write("sys/fs/cgroup/memory/memory.limit_in_bytes", Long.toString(1536L << 20));
        assertEquals("-Xmx768m", heap(65536, Map.of()));
    }

    @Test
    void anExplicitHeapWins() throws Exception {
        assertEquals("-Xmx20g", heap(1024, Map.of("TRIREME_HEAP_MAX", "20g")));
    }

    @Test
    void optionsForServersComeLast() throws Exception {
        var environment =
                Map.of("TRIREME_JAVA_OPTIONS", "-Xmx2g", "TRIREME_SERVER_JAVA_OPTIONS", "-Xmx3g");
        assertEquals("-Xmx512m-Xmx2g-Xmx3g", heap(1024, environment));
    }
}
