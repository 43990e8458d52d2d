package io.trireme.machine.localnodes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.config.ConfigException;
import io.trireme.node.linux.Commands;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/** Archives written and read by the machine's tar. */
final class ImageArchivesIT {
    @TempDir private Path directory;

    @Test
    void builtInImagesAreReproducible() throws Exception {
        Path first = new ImageArchives(directory.resolve("first")).all().getFirst();
        Path second = new ImageArchives(directory.resolve("second")).all().getFirst();

        assertEquals(-1, Files.mismatch(first, second));
        try (var staged = archives().stage(first)) {
            assertEquals(
                    Set.of("localhost/trireme/busybox:1", "localhost/trireme/pause:1"),
                    staged.names());
        }
    }

    @Test
    void dynamicallyLinkedBusyboxIsRejected() {
        var error =
                assertThrows(
                        ConfigException.class,
                        () ->
                                ImageArchives.buildBuiltIn(
                                        Path.of("/bin/sh"), directory.resolve("image.tar")));

        assertTrue(
                error.getMessage().endsWith("apt-get install busybox-static"), error::getMessage);
    }

    @Test
    void ociArchiveOfTheSameNameReplacesTheEarlierOne() throws Exception {
        Path archive =
                gzipped(
                        "index.json",
                        "{\"manifests\":[{\"annotations\":{\"org.opencontainers.image.ref.name\":\"example.test/a:1\"}}]}");

        for (int i = 0; i < 2; i++) {
            try (var staged = archives().stage(archive)) {
                assertEquals(Set.of("example.test/a:1"), staged.names());
                staged.keep();
            }
        }

        assertEquals(2, archives().all().size(), "this archive and the built-in one");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    README        | text                | is not an image archive
                    manifest.json | [{                  | is not JSON
                    manifest.json | [{"RepoTags":null}] | holds no image with a name
                    index.json    | {"manifests":[{}]}  | holds no image with a name
                    """)
    void badArchiveIsRejectedAndNotKept(String member, String content, String message)
            throws Exception {
        requireRejected(gzipped(member, content), message);
    }

    @Test
    void truncatedArchiveIsRejectedAndNotKept() throws Exception {
        Path archive = gzipped("manifest.json", "[]");
        Files.write(archive, Arrays.copyOf(Files.readAllBytes(archive), 30));

        requireRejected(archive, "is a damaged gzip file");
    }

    private void requireRejected(Path archive, String message) throws Exception {
        var error = assertThrows(ConfigException.class, () -> archives().stage(archive));
        assertTrue(error.getMessage().contains(message), error::getMessage);
        try (var files = Files.list(archives().directory())) {
            assertEquals(List.of(), files.toList());
        }
    }

    private ImageArchives archives() {
        return new ImageArchives(directory.resolve("images"));
    }

    private Path gzipped(String member, String content) throws Exception {
        Files.writeString(directory.resolve(member), content);
        Path archive = directory.resolve("archive.tar.gz");
        new Commands().run("tar", "-czf", archive.toString(), "-C", directory.toString(), member);
        return archive;
    }
}
