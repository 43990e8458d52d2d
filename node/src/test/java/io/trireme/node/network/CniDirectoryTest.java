package io.trireme.node.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

final class CniDirectoryTest {
    private Path stock;
    private Path debian;
    private CniDirectory directory;

    @BeforeEach
    void choosePaths(@TempDir Path root) {
        stock = root.resolve("opt/cni/bin");
        debian = root.resolve("usr/lib/cni");
        directory = new CniDirectory(stock);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void installersPluginLandsWhereTheRuntimeLooks(boolean emptyDirectory) throws IOException {
        if (emptyDirectory) {
            Files.createDirectories(stock);
        }

        directory.link(List.of(debian));
        Files.writeString(stock.resolve("cilium-cni"), "program");

        assertEquals("program", Files.readString(debian.resolve("cilium-cni")));
        assertFalse(directory.isIgnored(List.of(debian)));
    }

    @Test
    void nothingIsLinkedIfTheRuntimeLooksThereOrDoesNotSay() throws IOException {
        directory.link(List.of(debian, stock));
        directory.link(List.of());

        assertFalse(Files.exists(stock.getParent()));
    }

    @Test
    void directoryWithFilesIsKeptAndReported() throws IOException {
        Files.createFile(Files.createDirectories(stock).resolve("bridge"));

        directory.link(List.of(debian));

        assertTrue(Files.exists(stock.resolve("bridge")));
        assertTrue(directory.isIgnored(List.of(debian)));
    }

    @Test
    void linkIsRemovedUnlessTheRuntimeUsesIt() throws IOException {
        directory.link(List.of(debian));

        directory.unlink(List.of(stock, debian));
        assertTrue(Files.isSymbolicLink(stock));
        directory.unlink(List.of(debian));
        assertFalse(Files.isSymbolicLink(stock));
    }
}
