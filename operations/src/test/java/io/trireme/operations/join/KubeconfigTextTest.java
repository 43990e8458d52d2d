package io.trireme.operations.join;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.io.KubeconfigContext;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

final class KubeconfigTextTest {
    @TempDir private Path directory;

    @Test
    void mergedKubeconfigsKeepEachClusterAndUser() throws IOException {
        List<Path> files =
                List.of(
                        write("production", "admin"),
                        write("staging", "admin"),
                        write("staging", "viewer"));

        for (Path file : files) {
            var alone = KubeconfigContext.read(List.of(file), Optional.empty());
            var merged = KubeconfigContext.read(files, Optional.of(alone.name()));
            assertEquals(alone.server(), merged.server());
            assertEquals(alone.user(), merged.user());
        }
    }

    private Path write(String cluster, String user) throws IOException {
        var text = new KubeconfigText("https://" + cluster + ".example", cluster.getBytes(UTF_8));
        return Files.writeString(
                directory.resolve(cluster + user), text.withToken(user, cluster + user));
    }
}
