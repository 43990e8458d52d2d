package io.trireme.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.config.pki.ExistingCluster;
import io.trireme.config.pki.Issued;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

final class PkiCommandTest {
    @TempDir private Path directory;

    private CommandRun pki(String... arguments) {
        var command = new CommandRun();
        var all =
                Stream.concat(
                        Stream.of("pki", "--dir", directory.toString()), Stream.of(arguments));
        assertEquals(0, command.run(all.toArray(String[]::new)), command.err::toString);
        return command;
    }

    @Test
    void reportsItsWorkAndKeepsNamesUnlessAskedToReplaceThem() throws IOException {
        Path raft = directory.resolve("a-raft.crt");
        var first = pki("--server", "a=192.0.2.1,a.example.org");
        assertTrue(
                first.err.toString().contains("created NEW CAs in " + directory),
                first.err::toString);
        assertTrue(first.out.toString().contains("created  a-raft.crt"), first.out::toString);

        var second = pki("--server", "a=192.0.2.2");
        assertEquals("", second.err.toString());
        assertTrue(second.out.toString().contains("renewed  a-raft.crt"), second.out::toString);
        assertTrue(second.out.toString().contains("kept     admin.crt"), second.out::toString);
        assertTrue(
                Issued.read(raft)
                        .names()
                        .containsAll(List.of("192.0.2.1", "192.0.2.2", "a.example.org")));

        var plan = pki("--server", "a=192.0.2.2", "--replace-names", "--dry-run");
        assertTrue(plan.out.toString().contains("server a for 192.0.2.2\n"), plan.out::toString);
        assertTrue(Issued.read(raft).covers("192.0.2.1"));

        var third = pki("--server", "a=192.0.2.2", "--replace-names", "-o", "json");
        assertEquals("kept", third.json().at("/certificates/0/action").asString());
        assertTrue(Issued.read(raft).covers("192.0.2.2"));
        assertFalse(Issued.read(raft).covers("192.0.2.1"));
    }

    @Test
    void certificatesWithoutTheirCaAreASignOfAnExistingCluster() throws IOException {
        Files.createFile(directory.resolve("a-raft.crt"));

        new CommandRun()
                .assertSaid(
                        78,
                        "belongs to an existing cluster",
                        "pki",
                        "--dir",
                        directory.toString(),
                        "--node",
                        "n");

        assertFalse(Files.exists(directory.resolve("ca.crt")));
    }

    @Test
    void relativeDirectoryThatExistsElsewhereIsASignOfAnExistingCluster() throws IOException {
        Path ca =
                Files.createFile(
                        Files.createDirectory(directory.resolve("keys")).resolve("raft-ca.crt"));
        Path none = directory.resolve("none");

        assertEquals(
                Optional.of(ca), ExistingCluster.find(Path.of("keys"), List.of(directory), none));
        assertEquals(
                Optional.empty(), ExistingCluster.find(Path.of("other"), List.of(directory), none));
    }
}
