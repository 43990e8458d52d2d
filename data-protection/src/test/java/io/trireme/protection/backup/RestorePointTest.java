package io.trireme.protection.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.config.ConfigException;
import io.trireme.config.ConfigKeys;
import io.trireme.config.ServerConfig;
import io.trireme.config.pki.ClusterPki;
import io.trireme.config.pki.EncryptionKey;
import io.trireme.config.pki.Issued;
import io.trireme.config.pki.RecoveryKey;
import io.trireme.config.pki.RecoveryKeys;
import io.trireme.config.pki.SharedSecrets;
import io.trireme.config.stored.ConfiguredFiles;
import io.trireme.config.stored.SettingsInBackup;
import io.trireme.protection.encryption.ImportCodec;
import io.trireme.store.Bytes;
import io.trireme.store.KeyValue;
import io.trireme.store.Revision;
import io.trireme.store.StoreHistory;
import io.trireme.store.Transaction;
import io.trireme.store.memory.InMemoryStore;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

final class RestorePointTest {
    private static final Bytes SECRET = Bytes.utf8("/registry/core/secrets/default/a");
    private static final Bytes SETTINGS = Bytes.utf8("/trireme/settings/current");

    @TempDir private static Path template;
    @TempDir private Path old;
    @TempDir private Path fresh;
    private final InMemoryStore store = new InMemoryStore();
    private RecoveryKey key;
    private EncryptionKey encryptionKey;

    @BeforeAll
    static void createSecrets() throws IOException {
        ClusterPki.openOrCreate(template, Instant.now()).issueServer("old", List.of());
    }

    @BeforeEach
    void install() throws IOException {
        SharedSecrets.read(template).write(old);
        key = RecoveryKey.read(RecoveryKey.file(old));
        encryptionKey = SharedSecrets.read(old).encryptionKeys().getFirst();
    }

    @AfterEach
    void close() {
        store.close();
    }

    private ServerConfig config(Path pkiDir, String... settings) throws IOException {
        String text =
                """
                name: %2$s
                cluster-id: memory
                data-dir: %1$s/store
                pki-dir: %1$s
                members: {%2$s: "192.0.2.%3$d:2380"}
                api-bind: 0.0.0.0:6443
                """
                        .formatted(
                                pkiDir,
                                pkiDir.equals(old) ? "old" : "new",
                                pkiDir.equals(old) ? 1 : 2);
        return ServerConfig.load(
                Files.writeString(pkiDir.resolve("server.yaml"), text), List.of(settings));
    }

    private Path backUp(String... settings) throws IOException {
        Path file = old.resolve(UUID.randomUUID() + ".backup");
        try (var backup = store.backup()) {
            Files.copy(backup.content(), file);
        }
        RestorePoint.seal(config(old, settings), file);
        return file;
    }

    private RestorePoint point(String... settings) throws IOException {
        return RestorePoint.read(backUp(settings), RecoveryKeys.of(key));
    }

    private void putSecret(EncryptionKey with) throws IOException {
        var codec = new ImportCodec(Optional.empty(), with);
        KeyValue keyring = codec.keyring(Revision.INITIAL);
        store.commit(Transaction.put(keyring.key(), keyring.value()));
        store.commit(Transaction.put(SECRET, codec.encrypt(SECRET, Bytes.utf8("{}"))));
    }

    private Bytes clusterSettings() {
        byte[] sealed =
                RecoveryKey.derive(encryptionKey, "trireme-settings 1")
                        .seal(
                                "token-file".getBytes(UTF_8),
                                "{\"texts\":{\"token-file\":\"t,u,1\"}}".getBytes(UTF_8));
        return Bytes.utf8(
                """
                {"change":"1","time":"2030-01-01T00:00:00Z","settings":{"entries":{
                  "archive-url":{"change":"1","value":"/production"},
                  "token-file":{"change":"1","value":"/t","files":{"keyId":"%s","base64":"%s"}}}}}
                """
                        .formatted(encryptionKey.id(), Base64.getEncoder().encodeToString(sealed)));
    }

    private static void assertRejected(String part, Executable call) {
        String message = assertThrows(ConfigException.class, call).getMessage();
        assertTrue(message.contains(part), message);
    }

    @Test
    void certificatesGetTheAddedNamesAndNotTheOldMachines() throws IOException {
        ClusterPki.openOrCreate(old, Instant.now())
                .issueServer("old", List.of("192.0.2.1", "k8s.example.org", "2001:db8::1"));
        RestorePoint point = point();

        point.installSecrets(fresh);
        point.issueCertificates(config(fresh), Instant.now());

        assertEquals(
                Set.of("k8s.example.org", "2001:db8::1"), Set.copyOf(point.certificateNames()));
        assertTrue(Issued.read(config(fresh).apiCertificate()).covers("k8s.example.org"));
        assertEquals(List.of(), point.asDrill().certificateNames());
    }

    @Test
    void filesOfTheConfigurationComeBackAndPassToJoiningServers() throws IOException {
        Path tokens = Files.writeString(old.resolve("tokens"), "t,u,1");
        Path credentials = Files.writeString(old.resolve("s3"), "[default]");
        RestorePoint point =
                point(
                        "--token-file=" + tokens,
                        "--archive-url=s3://bucket/p?credentials=" + credentials,
                        "--audit-policy-file=" + old.resolve("gone"));
        assertTrue(point.settings(fresh).get("archive-url").endsWith(credentials.toString()));
        Files.delete(tokens);
        Files.delete(credentials);

        point.installSecrets(fresh);

        var restored =
                config(
                        fresh,
                        point.settings(fresh).entrySet().stream()
                                .map(one -> "--" + one)
                                .toArray(String[]::new));
        assertEquals("t,u,1", Files.readString(restored.tokenFile().orElseThrow()));
        assertEquals(
                Set.of("archive-url", "token-file"),
                ConfiguredFiles.readRestored(restored).settings().keySet());
        assertTrue(point.warnings(fresh).getFirst().contains("audit-policy-file: cannot read"));
        assertRejected("audit-policy-file: cannot read", point::verify);
    }

    @Test
    void stampAndDigestFollowTheFiles() throws IOException {
        Path tokens = Files.writeString(old.resolve("tokens"), "t,u,1");
        var config = config(old, "--token-file=" + tokens);
        String stamp = RestorePoint.stamp(config);
        RestorePoint point = point("--token-file=" + tokens);
        assertEquals(stamp, RestorePoint.stamp(config));
        assertEquals(point.digest(), RestorePoint.digest(config));

        Files.writeString(tokens, "other,u,1");

        assertNotEquals(stamp, RestorePoint.stamp(config));
        assertNotEquals(point.digest(), RestorePoint.digest(config));
    }

    @Test
    void verificationDecryptsEachValue() throws IOException {
        putSecret(encryptionKey);
        store.commit(Transaction.put(SETTINGS, clusterSettings()));
        assertEquals(1, point().verify());

        store.commit(
                Transaction.put(
                        SECRET,
                        new ImportCodec(Optional.empty(), encryptionKey)
                                .encrypt(SECRET, Bytes.utf8("{}"))));

        assertRejected("do not decrypt " + SECRET.toUtf8(), point()::verify);
    }

    @Test
    void verificationUsesOnlyTheSealedKeys() throws IOException {
        var later = EncryptionKey.generate();
        putSecret(later);
        Path backup = backUp();
        EncryptionKey.addAll(EncryptionKey.file(old), List.of(later));

        assertRejected(later.id(), RestorePoint.read(backup, RecoveryKeys.of(key))::verify);
    }

    @Test
    void keyOfTheClusterSettingsIsNeededAlthoughTheKeyringHasNone() throws IOException {
        store.commit(Transaction.put(SETTINGS, clusterSettings()));
        var point = RestorePoint.read(backUp(), RecoveryKeys.NONE);
        assertRejected(encryptionKey.id(), () -> point.requireKeys(config(fresh).encryption()));

        assertTrue(
                point.withEncryptionKeys(List.of(encryptionKey))
                        .saveEncryptionKeys(EncryptionKey.file(fresh)));

        assertEquals(List.of(encryptionKey), EncryptionKey.readAll(EncryptionKey.file(fresh)));
    }

    @Test
    void momentBeforeARotationSealsWithTheArchivesNewestKey() throws IOException {
        var next = RecoveryKey.generate();

        RestorePoint.read(backUp(), RecoveryKeys.of(next, key), Optional.of(next.id()))
                .installSecrets(fresh);

        assertEquals(List.of(next, key), RecoveryKeys.ofServer(fresh).all());
    }

    @Test
    void replacedKeyThatMustSealAgainIsMarked() throws IOException {
        var point = RestorePoint.read(backUp(), RecoveryKeys.of(key), Optional.of("unknown"));

        point.installSecrets(fresh);

        assertEquals(List.of(key), RecoveryKeys.retired(fresh).all());
        assertTrue(point.warnings(fresh).getLast().contains("appears to have been replaced"));
    }

    @Test
    void olderKeyThatIsAlsoGivenStaysRetired() throws IOException {
        var next = RecoveryKey.generate();
        RecoveryKeys.replace(old, next);

        RestorePoint.read(backUp(), RecoveryKeys.of(key, next)).installSecrets(fresh);

        assertEquals(Optional.of(next), RecoveryKeys.findCurrent(fresh));
        // The copies of volumes may still need it.
        assertEquals(RecoveryKeys.of(key), RecoveryKeys.retired(fresh));
    }

    @Test
    void pkiDirThatHasReplacedTheKeyKeepsItsOwn() throws IOException {
        RestorePoint point = point();
        var next = RecoveryKey.generate();
        RecoveryKeys.replace(old, next);

        point.installSecrets(old);

        assertEquals(List.of(next, key), RecoveryKeys.ofServer(old).all());
    }

    @Test
    void drillDropsWhatReachesProduction() throws IOException {
        RestorePoint drill =
                point(
                                "--archive-url=/production",
                                "--api-virtual-ip=192.0.2.9",
                                "--tls-san=k8s.example.org",
                                "--load-balancer-pool=198.51.100.0/28",
                                "--backup-retention=2")
                        .asDrill();
        Revision one = Revision.INITIAL;

        KeyValue settings =
                Drill.filter(new KeyValue(SETTINGS, clusterSettings(), one, one, 1)).orElseThrow();

        assertEquals(
                Set.of("token-file"),
                SettingsInBackup.find(settings).orElseThrow().settings().entries().keySet());
        assertEquals(Map.of("backup-retention", "2"), drill.settings(fresh));
        assertRejected(
                "through archive-url",
                () -> drill.requireCompatible(config(fresh, "--archive-url=/production")));
        assertTrue(ConfigKeys.all().containsAll(Drill.SETTINGS));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "null", "{}", "{\"files\":hunter2}"})
    void malformedSecretsAreRejectedWithoutQuotingThem(String json) throws IOException {
        Path file =
                Files.write(
                        fresh.resolve("secrets"),
                        SealedSecrets.seal(key, Bytes.utf8(json).array()));

        var error =
                assertThrows(
                        ConfigException.class,
                        () -> SealedSecrets.read(file, RecoveryKeys.of(key)));

        assertEquals(
                file + " is not a backup's secrets in a format that this version reads",
                error.getMessage());
    }

    @Test
    void drillForgetsTheAncestorsOfProduction() {
        Revision one = Revision.INITIAL;

        assertTrue(
                Drill.filter(
                                new KeyValue(
                                        StoreHistory.ANCESTORS_KEY, Bytes.utf8("old"), one, one, 1))
                        .isEmpty());
    }
}
