package io.trireme.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.node.linux.Commands;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Path;

/**
 * The name under which the launcher starts the JVM. A shell that prints its own stands in for it.
 */
@Tag("linux")
final class ProcessNameTest {
    @ParameterizedTest
    @CsvSource({
        "agent, kubelet",
        "agent --disable dns --data-dir /kubelet, kubelet",
        "agent --disable kubelet, bash",
        "'agent --disable=dns,kubelet', bash",
        "status, bash"
    })
    void onlyAnAgentWithAKubeletIsNamedKubelet(String arguments, String name, @TempDir Path dist)
            throws IOException, InterruptedException {
        String script =
                ". packaging/launch.sh; launch . \"$0/lib\" . /bin/bash -c 'read -rd \"\" name </proc/$$/cmdline; echo $name' -- ";
        var program =
                Path.of(
                        new Commands()
                                .run("bash", "-c", script + arguments, dist.toString())
                                .strip());

        assertEquals(name, program.getFileName().toString());
        assertEquals(Path.of("/bin/bash").toRealPath(), program.toRealPath());
    }
}
