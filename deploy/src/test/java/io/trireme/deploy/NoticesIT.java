package io.trireme.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.api.TriremeRelease;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

final class NoticesIT {
    private static final Path LIB = Path.of("target/dist/lib");

    @Test
    void everyBundledLibraryIsListed() throws IOException {
        String listed =
                Pattern.compile("`([\\w.*-]+)`")
                        .matcher(Files.readString(Path.of("../NOTICE.md")))
                        .results()
                        .map(name -> name.group(1).replace("*", ".*"))
                        .collect(Collectors.joining("|", "(", ")-\\d.*"));
        var own =
                Pattern.compile("<module>(.+)</module>")
                        .matcher(Files.readString(Path.of("../pom.xml")))
                        .results()
                        .map(module -> module.group(1) + "-" + TriremeRelease.VERSION + ".jar")
                        .toList();
        try (var jars = Files.list(LIB)) {
            assertEquals(
                    List.of(),
                    jars.map(jar -> jar.getFileName().toString())
                            .filter(name -> !own.contains(name) && !name.matches(listed))
                            .toList());
        }
    }

    @Test
    void packageGetsTheNoticesInsideTheJars(@TempDir Path licenses) throws IOException {
        PackageFiles.extractLicenses(LIB, licenses);

        try (var ratis = Files.newDirectoryStream(licenses, "ratis-common-*")) {
            assertTrue(
                    Files.readString(ratis.iterator().next().resolve("NOTICE"))
                            .contains("Apache Software Foundation"));
        }
    }
}
