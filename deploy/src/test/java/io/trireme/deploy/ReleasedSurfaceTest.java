package io.trireme.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.config.ConfigKeys;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.TreeSet;

/** Every name that a release offered still exists. */
final class ReleasedSurfaceTest {

    @ParameterizedTest
    @EnumSource
    void javaApiRemains(Released release) throws IOException {
        var types =
                Files.readAllLines(release.file("java-api.txt")).stream()
                        .filter(line -> !line.contains(" "))
                        .toList();

        release.assertKept("java-api.txt", Surface.javaApi(types));
    }

    @ParameterizedTest
    @EnumSource
    void configurationKeysRemain(Released release) throws IOException {
        release.assertKept("keys.txt", Surface.configurationKeys(Path.of("..")));
    }

    @ParameterizedTest
    @EnumSource
    void mavenCoordinatesRemain(Released release) throws IOException {
        release.assertKept("artifacts.txt", Surface.artifacts(Path.of("..")));
    }

    @Test
    void settingsThatTheFirstReleaseWithConfigSetLacksAreListed() throws IOException {
        var added = new TreeSet<>(ConfigKeys.all());
        added.removeIf(key -> !ConfigKeys.isSettable(key));
        Files.readAllLines(Path.of("src/test/resources/released/0.3.0/keys.txt"))
                .forEach(added::remove);

        assertEquals(added, ConfigKeys.ADDED_SETTINGS);
    }
}
