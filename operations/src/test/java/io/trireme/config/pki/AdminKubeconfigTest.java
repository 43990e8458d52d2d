package io.trireme.config.pki;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.api.io.KubeconfigContext;
import io.trireme.operations.join.KubeconfigText;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

final class AdminKubeconfigTest {
    @TempDir private Path directory;

    private ClusterPki.ClientFiles admin(String cluster) throws IOException {
        return ClusterPki.openOrCreate(directory.resolve(cluster), Instant.now()).issueAdmin();
    }

    private static String text(ClusterPki.ClientFiles admin) throws IOException {
        return new KubeconfigText("https://edited.example:6443", Files.readAllBytes(admin.ca()))
                .withCertificate(
                        "trireme-admin",
                        Files.readAllBytes(admin.certificate()),
                        Files.readAllBytes(admin.key()));
    }

    @Test
    void credentialsAreReplacedAndEditsStay() throws IOException {
        var admin = admin("a");
        Path file =
                Files.writeString(
                        directory.resolve("config"), "\uFEFF" + text(admin).replace("\n", "\r\n"));
        String name = KubeconfigContext.read(file).name();
        Files.writeString(
                admin.ca(), Files.readString(admin("b").ca()) + Files.readString(admin.ca()));
        Files.delete(admin.certificate());

        assertTrue(new AdminKubeconfig(file, admin("a")).renew());

        // The entries keep the name that the first CA gave them.
        String expected =
                text(admin)
                        .replaceAll(
                                "trireme-\\p{XDigit}{8}", name.substring(name.indexOf('@') + 1));
        assertEquals(expected.replace("\n", "\r\n"), Files.readString(file));
    }

    @Test
    void fileOfAnotherClusterOrWithMoreUsersIsLeftAlone() throws IOException {
        var admin = admin("a");
        for (String other :
                List.of(text(admin("b")), text(admin) + "client-key-data: AAAA\n", "")) {
            Path file = Files.writeString(directory.resolve("config"), other);

            assertFalse(new AdminKubeconfig(file, admin).renew());

            assertEquals(other, Files.readString(file));
        }
    }

    @Test
    void fileOfAnotherUserDoesNotGetTheAdministratorsKey() throws IOException {
        var admin = admin("a");
        String node =
                text(ClusterPki.openOrCreate(directory.resolve("a"), Instant.now()).issueNode("n"));
        Path file = Files.writeString(directory.resolve("config"), node);

        assertFalse(new AdminKubeconfig(file, admin).renew());
        assertEquals(node, Files.readString(file));
    }
}
