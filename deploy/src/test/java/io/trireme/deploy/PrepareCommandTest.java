package io.trireme.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_16LE;

import io.trireme.config.ConfigException;
import io.trireme.machine.install.PreparedSecrets;
import io.trireme.operations.join.JoinToken;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.Set;

final class PrepareCommandTest {
    @TempDir Path directory;
    private Path file;
    private PreparedSecrets secrets;

    @BeforeEach
    void prepare() throws IOException {
        assertEquals(0, new CommandRun().run("prepare", directory.toString()));
        file = directory.resolve("server.secrets");
        secrets = PreparedSecrets.read(file);
    }

    @Test
    void workersFileIsOnlyAWorkersToken() throws Exception {
        assertEquals(
                new JoinToken(
                        secrets.workerToken().orElseThrow(), secrets.caHash(), Optional.empty()),
                JoinToken.parse(Files.readString(directory.resolve("worker.token"))));
    }

    @Test
    void serversFileIsPrivateAndHasNoRecoveryKey() throws Exception {
        assertEquals(
                "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        assertEquals(Set.of("ca.crt", "ca.key"), secrets.files().files().keySet());
    }

    @Test
    void rightToFoundExpiresUnlessThatIsTurnedOff() throws Exception {
        assertTrue(secrets.foundingDeadline().isPresent());
        assertEquals(0, new CommandRun().run("prepare", directory + "/lab", "--create-within=0"));
        assertEquals(
                Optional.empty(),
                PreparedSecrets.read(directory.resolve("lab/server.secrets")).foundingDeadline());
    }

    @Test
    void fileOfRelease040IsReadUnchanged() throws Exception {
        Path released = Path.of("src/test/resources/released/0.4.0/prepared/server.secrets");
        assertEquals(Files.readString(released).strip(), PreparedSecrets.read(released).text());
    }

    @Test
    void mistypedAddressIsRejected() {
        assertEquals(
                78,
                new CommandRun().run("prepare", directory + "/other", "--api-address=192.0.2.311"));
    }

    @Test
    void secondRunReplacesNothing() throws Exception {
        assertEquals(78, new CommandRun().run("prepare", directory.toString()));
        assertEquals(secrets, PreparedSecrets.read(file));
    }

    @Test
    void secretsMayBeWrappedAndSavedOnWindows() throws Exception {
        Files.writeString(
                file, "\uFEFF" + secrets.text().replaceAll(".{70}", "  $0\r\n"), UTF_16LE);
        assertEquals(secrets, PreparedSecrets.read(file));
    }

    @Test
    void wrongSecretsFileIsRejectedWithItsCause() throws Exception {
        assertRejected(Files.writeString(file, secrets.text().substring(0, 500)), "is incomplete");
        assertRejected(directory.resolve("worker.token"), "a token belongs in --token-file");
        assertRejected(directory.resolve("missing"), "does not exist");
    }

    private static void assertRejected(Path wrong, String cause) {
        var thrown = assertThrows(ConfigException.class, () -> PreparedSecrets.read(wrong));
        assertTrue(thrown.getMessage().contains(cause), thrown::getMessage);
    }
}
