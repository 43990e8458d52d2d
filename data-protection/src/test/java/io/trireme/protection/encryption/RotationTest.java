package io.trireme.protection.encryption;

import static io.trireme.protection.encryption.TestServers.key;
import static io.trireme.protection.encryption.TestServers.secret;
import static io.trireme.protection.encryption.TestServers.value;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.config.ConfigException;
import io.trireme.config.admin.RejectedException;
import io.trireme.config.pki.EncryptionKey;
import io.trireme.protection.encryption.SecretsStatus.Progress;
import io.trireme.store.Bytes;
import io.trireme.store.KeyRange;
import io.trireme.store.Revision;
import io.trireme.store.StoreException;
import io.trireme.store.Transaction;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

@Timeout(120)
final class RotationTest {
    private static final EncryptionKey KEY = EncryptionKey.generate();

    /** More than one page of a rewrite. */
    private static final List<String> SECRETS =
            IntStream.range(0, 70).mapToObj(i -> "s" + i).toList();

    @TempDir private Path directory;

    private TestServers encrypted() throws Exception {
        var servers = new TestServers(directory).withKey(KEY).startAll();
        servers.store("b").commit(Transaction.put(key("one"), secret("one")));
        return servers;
    }

    private static String dataKeyOf(TestServers servers, String name) {
        String stored = value(servers.stored, key(name)).toUtf8();
        assertTrue(stored.startsWith("k8s:enc:aesgcm:v1:trireme-"), stored);
        return stored.split(":", 6)[4];
    }

    private static List<String> dataKeys(TestServers servers) {
        return Keyring.decode(value(servers.stored, Keyring.KEY)).dataKeys().stream()
                .map(Keyring.DataKey::name)
                .toList();
    }

    @Test
    void newClusterEncryptsOnlySecretsAndCompactsNothing() throws Exception {
        var servers = encrypted();
        Bytes map = Bytes.utf8("/registry/core/configmaps/default/one");
        servers.store("b").commit(Transaction.put(map, secret("one")));

        assertEquals(List.of(dataKeyOf(servers, "one")), dataKeys(servers));
        assertEquals(secret("one"), value(servers.store("c"), key("one")));
        assertEquals(secret("one"), value(servers.stored, map));
        assertEquals(Progress.done, servers.status().progress());
        assertEquals(Revision.ZERO, servers.stored.status().compactionFloor());
    }

    @Test
    void keysLikeSecretsAreEncryptedAndRotatedWithThem() throws Exception {
        var servers = encrypted();
        Bytes key = Bytes.utf8(Encryption.LIKE_SECRETS + "one");
        servers.store("b").commit(Transaction.put(key, secret("one")));
        String first = dataKeyOf(servers, "one");
        assertTrue(value(servers.stored, key).toUtf8().startsWith("k8s:enc:aesgcm:v1:" + first));

        var _ = servers.running.get("c").rotate(Optional.empty());
        servers.settle();

        String second = dataKeyOf(servers, "one");
        assertNotEquals(first, second);
        assertTrue(value(servers.stored, key).toUtf8().startsWith("k8s:enc:aesgcm:v1:" + second));
        assertEquals(secret("one"), value(servers.store("a"), key));
    }

    @Test
    void migrationAndRotationSurviveAKillAtEveryStep() throws Exception {
        int kills = 0;
        for (boolean killed = true; killed; kills++) {
            var servers = new TestServers(directory).withKey(KEY);
            SECRETS.forEach(
                    name -> servers.stored.commit(Transaction.put(key(name), secret(name))));
            servers.killAt = kills;
            servers.startAll();
            String first = assertFinished(servers);
            try {
                var _ = servers.running.get("c").rotate(Optional.empty());
            } catch (TestServers.KilledException _) {
                var _ = servers.start("c").rotate(Optional.empty());
            }
            servers.settle();
            assertNotEquals(first, assertFinished(servers), "kill " + kills);
            killed = servers.killAt < 0;
        }
        assertTrue(kills > 40, "only " + kills + " steps");
    }

    private static String assertFinished(TestServers servers) {
        assertEquals(Progress.done, servers.status().progress());
        for (String name : SECRETS) {
            assertEquals(List.of(dataKeyOf(servers, name)), dataKeys(servers));
            assertEquals(secret(name), value(servers.store("c"), key(name)));
        }
        Revision floor = servers.stored.status().compactionFloor();
        TestServers.NAMES.forEach(name -> assertEquals(floor, servers.erased.get(name)));
        return dataKeys(servers).getFirst();
    }

    @Test
    void serverThatMissedARotationWritesWithTheNewKeyAndErases() throws Exception {
        var servers = encrypted();
        Encryption late = servers.running.remove("c");
        var _ = servers.running.get("a").rotate(Optional.empty());
        servers.settle();
        assertEquals(Progress.erasing, servers.status().progress());

        late.store().commit(Transaction.put(key("two"), secret("two")));
        servers.start("c");
        servers.settle();

        assertEquals(List.of(dataKeyOf(servers, "two")), dataKeys(servers));
        assertEquals(Progress.done, servers.status().progress());
    }

    @Test
    void failedErasingIsRepeatedAfterGrowingPauses() throws Exception {
        var servers = encrypted();
        servers.diskFull = true;
        var _ = servers.running.get("a").rotate(Optional.empty());
        for (int i = 0; i < 20; i++) {
            servers.settle();
        }
        assertEquals(Progress.erasing, servers.status().progress());
        assertTrue(servers.eraseAttempts <= 7 * TestServers.NAMES.size());

        servers.diskFull = false;
        for (int i = 0; i < 21; i++) {
            servers.settle();
        }
        assertEquals(Progress.done, servers.status().progress());
    }

    @Test
    void encryptionWaitsForAKeyOnEveryServer() throws Exception {
        var servers = new TestServers(directory);
        EncryptionKey.addAll(servers.keyFile("a"), List.of(KEY));
        servers.startAll();
        servers.running.get("b").addKey(KEY);
        servers.settle();
        servers.store("a").commit(Transaction.put(key("one"), secret("one")));
        assertEquals(secret("one"), value(servers.stored, key("one")));
        var rejected =
                assertThrows(
                        RejectedException.class,
                        () -> servers.running.get("a").rotate(Optional.of(KEY.id())));
        assertEquals("the key " + KEY.id() + " has not reached c", rejected.getMessage());

        servers.running.get("c").addKey(KEY);
        servers.settle();
        assertEquals(List.of(dataKeyOf(servers, "one")), dataKeys(servers));
    }

    @Test
    void newEncryptionKeyReplacesTheOldOneWhichStaysInTheFile() throws Exception {
        var servers = encrypted();
        var next = EncryptionKey.generate();
        for (Encryption server : servers.running.values()) {
            server.addKey(next);
        }
        var _ = servers.running.get("b").rotate(Optional.of(next.id()));
        servers.settle();

        assertEquals(List.of(next.id()), servers.status().keys());
        assertEquals(List.of(KEY, next), EncryptionKey.readAll(servers.keyFile("c")));
        assertEquals(secret("one"), value(servers.start("c").store(), key("one")));
    }

    @Test
    void dataKeyIsRotatedBeforeItsNoncesRunOut() throws Exception {
        var servers = encrypted();
        String first = dataKeyOf(servers, "one");
        servers.revisionsSkipped = Rotation.REVISIONS_PER_KEY;
        servers.settle();
        assertNotEquals(first, dataKeyOf(servers, "one"));
        assertEquals(2, servers.status().generation());
    }

    @Test
    void wrongKeyStopsTheStartAndALostOneCanBeReplaced() throws Exception {
        var servers = encrypted();
        var other = EncryptionKey.generate();
        for (String name : TestServers.NAMES) {
            Files.writeString(servers.keyFile(name), "\uFEFF" + other.base64() + "\r\n\r\n");
        }
        String error = assertThrows(ConfigException.class, () -> servers.start("a")).getMessage();
        assertTrue(error.contains("needs the encryption key " + KEY.id()), error);
        assertTrue(error.contains("has only [" + other.id() + "]"), error);

        servers.startAll("--encryption-allow-missing-keys=true");
        var write = Transaction.put(key("two"), secret("two"));
        assertThrows(StoreException.Unavailable.class, () -> servers.store("a").commit(write));
        var _ = servers.running.get("a").rotate(Optional.empty());
        servers.settle();
        servers.store("a").commit(write);
        assertEquals(List.of(key("one").toUtf8()), servers.status().undecryptable());

        // The rotation has kept what the lost key unwraps.
        servers.withKey(KEY).startAll();
        assertEquals(secret("one"), value(servers.store("a"), key("one")));
        assertEquals(secret("two"), value(servers.store("a"), key("two")));
    }

    @Test
    void valueMovedToAnotherKeyIsAPlaceholder() throws Exception {
        var servers = encrypted();
        servers.stored.commit(Transaction.put(key("two"), value(servers.stored, key("one"))));

        Bytes placeholder = value(servers.store("a"), key("two"));

        assertTrue(placeholder.toUtf8().contains("trireme.io/undecryptable"));
    }

    @Test
    void deletedKeyringIsWrittenAgainEvenInAFullStore() throws Exception {
        var servers = encrypted();
        servers.storeFull = true;
        servers.stored.commit(Transaction.delete(KeyRange.single(Keyring.KEY)));
        servers.settle();
        assertEquals(secret("one"), value(servers.start("a").store(), key("one")));
    }

    @Test
    void providerConfigAppliesOnceAllServersHaveIt() throws Exception {
        var servers = encrypted();
        Bytes deployment = Bytes.utf8("/registry/apps/deployments/default/one");
        servers.store("a").commit(Transaction.put(deployment, secret("one")));
        Path file =
                Files.writeString(
                        directory.resolve("providers.yaml"),
                        ProviderConfigTest.text(
                                "[secrets, '*.apps']",
                                "[secretbox: {keys: [{name: k, secret: %s}]}]"
                                        .formatted(KEY.base64())));
        String setting = "--encryption-provider-config=" + file;
        servers.start("a", setting);
        servers.settle();
        assertEquals(1, servers.status().generation());
        assertFalse(servers.status().warnings().isEmpty());

        servers.startAll(setting);

        for (Bytes key : List.of(key("one"), deployment)) {
            assertTrue(value(servers.stored, key).toUtf8().startsWith("k8s:enc:secretbox:v1:k:"));
            assertEquals(secret("one"), value(servers.store("c"), key));
        }
        assertEquals(List.of("secretbox:k:" + KEY.id()), servers.status().keys());
        String error = assertThrows(ConfigException.class, () -> servers.start("a")).getMessage();
        assertTrue(error.contains("encryption-provider-config does not have"), error);
    }
}
