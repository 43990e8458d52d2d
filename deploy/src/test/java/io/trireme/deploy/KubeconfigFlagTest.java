package io.trireme.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.machine.cluster.LocalCluster;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A command never works on one cluster while its {@code --kubeconfig} names another. */
final class KubeconfigFlagTest {
    @TempDir private static Path directory;
    private static LocalCluster production;
    private static LocalCluster staging;

    @BeforeAll
    static void create() throws IOException {
        production = LocalCluster.forThisProcess(directory.resolve("production"), 1);
        staging = LocalCluster.forThisProcess(directory.resolve("staging"), 1);
    }

    private void assertRejected(String sentence, String command, Path kubeconfig) {
        var options = Stream.of("--dir=" + production.folder(), "--kubeconfig=" + kubeconfig);
        new CommandRun()
                .assertSaid(
                        78,
                        sentence,
                        Stream.concat(Stream.of(command.split(" ")), options)
                                .toArray(String[]::new));
        assertTrue(Files.exists(production.admin().ca()));
    }

    @Test
    void kubeconfigOfAnotherClusterIsRejected() {
        for (String command :
                List.of(
                        "down --delete",
                        "addon remove web --yes",
                        "restart --yes",
                        "config set backup-retention=3 --yes",
                        "certificates rotate-ca --yes",
                        "secrets status",
                        "backup status",
                        "token create",
                        "status",
                        "store env",
                        "up --join server-1",
                        "restart --yes --config=" + production.configurationFile("server-1"))) {
            assertRejected("whose address or CA differs", command, staging.kubeconfig());
        }
    }

    @Test
    void sameCaAtAnotherAddressIsNotEnough() throws IOException {
        String text =
                Files.readString(production.kubeconfig())
                        .replace(
                                production.layout().balancer().toString(),
                                staging.layout().balancer().toString());

        assertRejected(
                "cannot tell which cluster",
                "down --delete",
                Files.writeString(directory.resolve("restored"), text));
    }

    @Test
    void unreadableKubeconfigIsRejected() throws IOException {
        Path file = directory.resolve("typo");

        assertRejected("no such file", "down --delete", file);
        assertRejected(
                "current-context is not set",
                "down --delete",
                Files.writeString(file, "kind: Config"));
    }

    @Test
    void copyOfTheClustersOwnKubeconfigIsAccepted() throws IOException {
        Path copy =
                Files.writeString(
                        directory.resolve("copy"),
                        "\ufeff" + Files.readString(staging.kubeconfig()).replace("\n", "\r\n"));

        assertEquals(
                0,
                new CommandRun().run("down", "--dir=" + staging.folder(), "--kubeconfig=" + copy));
    }
}
