package io.trireme.node.kubelet.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.node.linux.Commands;

import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Runs {@link Scenarios} in a JVM with its own mount namespace, the C locale and umask 077. */
@Tag("root")
final class VolumeMountsIT {
    @TestFactory
    Stream<DynamicTest> inAMountNamespace(@TempDir Path root) throws InterruptedException {
        var argv =
                List.of(
                        "unshare",
                        "--mount",
                        "--propagation=private",
                        "sh",
                        "-c",
                        "umask 077 && exec \"$@\"",
                        "sh",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "--enable-native-access=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Scenarios.class.getName(),
                        root.toString());
        new Commands().run(argv, "", Duration.ofMinutes(3));
        return Scenarios.all().stream()
                .map(scenario -> scenario.getName())
                .map(name ->
                        DynamicTest.dynamicTest(
                                name,
                                () ->
                                        assertEquals(
                                                "passed",
                                                Files.readString(root.resolve(name + ".result")))));
    }
}
