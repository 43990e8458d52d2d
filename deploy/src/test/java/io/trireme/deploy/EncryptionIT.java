package io.trireme.deploy;

import static io.trireme.deploy.TestCluster.FIRST;
import static io.trireme.deploy.TestCluster.patiently;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.encoder.JsonEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.FileAppender;

import com.codahale.metrics.MetricRegistry;

import io.trireme.config.ConfigException;
import io.trireme.config.pki.EncryptionKey;
import io.trireme.config.store.StoreSettings;
import io.trireme.store.Bytes;
import io.trireme.store.Transaction;
import io.trireme.store.ratis.RatisStore;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;

/** Follows a canary Secret through a real server's files, log, metrics and backups. */
@Timeout(300)
final class EncryptionIT {
    private static final String SECRETS = "/api/v1/namespaces/default/secrets";

    /** Has no repetition, so that compression leaves it readable. */
    private static final String CANARY = "q7Zk2XvB9mLw4RtY8cNpJ5hD";

    private static final String ENCODED =
            Base64.getEncoder().encodeToString(CANARY.getBytes(UTF_8));

    @TempDir private Path root;
    private final CommandRun command = new CommandRun();
    private final Logger logger = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    private final FileAppender<ILoggingEvent> log = new FileAppender<>();

    @BeforeEach
    void logToAFile() {
        log.setContext(logger.getLoggerContext());
        log.setFile(root.resolve("log").toString());
        log.setEncoder(new JsonEncoder());
        log.start();
        logger.addAppender(log);
    }

    @AfterEach
    void closeLog() {
        logger.detachAppender(log);
        log.stop();
    }

    @Test
    void newClusterNeverWritesTheCanary() throws Exception {
        try (var server = start(TestCluster.of(root.resolve("new"), 1))) {
            writeCanaries(server);
        }
        assertEquals(List.of(), filesWithCanary());
    }

    @Test
    void canaryLeavesTheDiskWhenEncryptionIsTurnedOnAndComesBackFromABackup() throws Exception {
        Path old = root.resolve("old");
        Path keyFile = EncryptionKey.file(old.resolve("pki"));
        String dir = "--dir=" + old;
        String backup = root.resolve("backup").toString();
        var cluster = TestCluster.of(old, 1);
        Files.delete(keyFile);
        try (var server = start(cluster)) {
            // Wait for the first backup: a rotation does not erase the plaintext in a backup.
            patiently().until(() -> said("status", dir).contains("Level 1 needs a copy"));
            writeCanaries(server);
            patiently().until(() -> said("status", dir).contains("not encrypted at rest"));
            assertEquals(1, command.run("secrets", "status", dir));
            assertNotEquals(List.of(), filesWithCanary(old.resolve("server-1/data/raft")));

            assertEquals(0, command.run("secrets", "rotate", dir), command.err::toString);

            assertEquals(0, command.run("secrets", "status", dir), command.out::toString);
            assertEquals(0, command.run("backup", "create", backup, dir), command.err::toString);
            assertFalse(hasCanary(server.text("/metrics")));
            assertCanariesAreServed(server);
        }
        assertEquals(List.of(), filesWithCanary());
        String needs = "needs the encryption key " + EncryptionKey.readAll(keyFile).getFirst().id();

        Path saved = Files.move(keyFile, root.resolve("saved.key"));
        var missing = assertThrows(ConfigException.class, () -> cluster.open(FIRST).close());
        assertTrue(missing.getMessage().contains(needs), missing.getMessage());
        assertEquals(0, command.run(restore(backup, "--dry-run")), command.err::toString);
        Files.delete(root.resolve("old.encryption.key"));
        command.assertSaid(78, needs, restore(backup, "--dry-run"));
        assertEquals(
                0,
                command.run(restore(backup, "--encryption-key=" + saved)),
                command.err::toString);
        useRestoredClusterWithADamagedValue();
    }

    private void useRestoredClusterWithADamagedValue() throws Exception {
        var cluster = TestCluster.of(root.resolve("restored"), 1);
        var config = cluster.configuration("server-1");
        try (var store = RatisStore.open(StoreSettings.of(config), new MetricRegistry())) {
            store.commit(
                    Transaction.put(
                            Bytes.utf8("/registry/core/secrets/default/damaged"),
                            Bytes.utf8("k8s:enc:aesgcm:v1:unknown:0123456789")));
        }
        try (var server = start(cluster)) {
            assertCanariesAreServed(server);
            String damaged = SECRETS + "/damaged";
            assertTrue(server.text(SECRETS).contains("trireme.io/undecryptable"));
            assertEquals(500, server.send("GET", damaged, "").status());
            assertEquals(500, server.send("PUT", damaged, secret("damaged", "")).status());
            assertEquals(200, server.send("DELETE", damaged, "").status());
            assertEquals(404, server.send("GET", damaged, "").status());
        }
    }

    private String[] restore(String backup, String option) {
        return new String[] {
            "backup",
            "restore",
            backup,
            "--dir=" + root.resolve("restored"),
            "--servers=1",
            "--nodes=0",
            "--port=0",
            option
        };
    }

    private static String said(String... arguments) {
        var run = new CommandRun();
        var _ = run.run(arguments);
        return run.out.toString();
    }

    private static String secret(String name, String padding) {
        return "{\"metadata\":{\"name\":\"%s\"},\"stringData\":{\"a\":\"%s\",\"b\":\"%s\"}}"
                .formatted(name, CANARY, padding);
    }

    private static boolean hasCanary(String text) {
        return text.contains(CANARY) || text.contains(ENCODED);
    }

    private List<Path> filesWithCanary() throws IOException {
        return filesWithCanary(root);
    }

    private static List<Path> filesWithCanary(Path directory) throws IOException {
        var found = new ArrayList<Path>();
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path file : paths.filter(Files::isRegularFile).toList()) {
                if (!file.getParent().endsWith("native")
                        && hasCanary(Files.readString(file, ISO_8859_1))) {
                    found.add(file);
                }
            }
        }
        return found;
    }

    private static TestCluster start(TestCluster cluster) throws IOException {
        return cluster.withProcessFiles().start();
    }

    /** A small one, one too large for the watch cache, a deleted one, and a conflict. */
    private static void writeCanaries(TestCluster server) throws InterruptedException {
        server.create(SECRETS, secret("small", ""));
        assertEquals(409, server.send("POST", SECRETS, secret("small", "")).status());
        server.create(SECRETS, secret("large", "x".repeat(900_000)));
        server.create(SECRETS, secret("deleted", ""));
        server.require("DELETE", SECRETS + "/deleted", "");
        assertCanariesAreServed(server);
    }

    private static void assertCanariesAreServed(TestCluster server) throws InterruptedException {
        assertEquals(3, server.text(SECRETS).split(ENCODED, -1).length);
        String stored = server.get(SECRETS + "/small").toString();
        assertTrue(stored.contains(ENCODED), stored);
        // An update that changes nothing keeps the resourceVersion.
        assertEquals(stored, server.require("PUT", SECRETS + "/small", stored).toString());
    }
}
