package io.trireme.node.kubelet.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

final class StockKubeletDirectoryTest {
    @Test
    void onlyAnEmptyDirectoryIsReplaced(@TempDir Path root) throws IOException {
        Path pods = Files.createDirectories(root.resolve("stock/pods"));
        var directory =
                new StockKubeletDirectory(
                        pods.getParent(), Files.createDirectory(root.resolve("own")));
        directory.linkFor(pods.toString());
        assertFalse(Files.isSymbolicLink(directory.stock()));

        Files.delete(pods);
        directory.linkFor(pods.toString());
        assertEquals(directory.own(), Files.readSymbolicLink(directory.stock()));
    }
}
