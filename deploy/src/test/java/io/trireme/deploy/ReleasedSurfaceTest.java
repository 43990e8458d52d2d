package io.trireme.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/** Every name that the release offered still exists. */
final class ReleasedSurfaceTest {
    static final Path RELEASE = Path.of("src/test/resources/released/0.1.0");

    @Test
    void javaApiRemains() throws IOException {
        var types =
                Files.readAllLines(RELEASE.resolve("java-api.txt")).stream()
                        .filter(line -> !line.contains(" "))
                        .toList();

        assertKept("java-api.txt", Surface.javaApi(types));
    }

    @Test
    void commandsAndFlagsRemain() throws IOException {
        assertKept("commands.txt", Surface.commands());
    }

    @Test
    void configurationKeysRemain() throws IOException {
        assertKept("keys.txt", Surface.configurationKeys(Path.of("..")));
    }

    @Test
    void mavenCoordinatesRemain() throws IOException {
        assertKept("artifacts.txt", Surface.artifacts(Path.of("..")));
    }

    static void assertKept(String list, Set<String> current) throws IOException {
        List<String> released = Files.readAllLines(RELEASE.resolve(list));
        assertFalse(released.isEmpty(), list);
        assertEquals(
                List.of(),
                released.stream().filter(line -> !current.contains(line)).toList(),
                "released in " + list + " but missing; restore and deprecate it");
    }
}
