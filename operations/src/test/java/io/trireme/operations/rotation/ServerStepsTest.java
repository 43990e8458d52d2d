package io.trireme.operations.rotation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.io.SslContexts;
import io.trireme.apiserver.tokens.TokenKeys;
import io.trireme.common.pem.Pem;
import io.trireme.config.ServerConfig;
import io.trireme.config.pki.CaBundle;
import io.trireme.config.pki.CaFiles;
import io.trireme.config.pki.CertificateCheck;
import io.trireme.config.pki.ClusterPki;
import io.trireme.config.pki.Credential;
import io.trireme.config.pki.ElectionSecret;
import io.trireme.config.pki.Envelope;
import io.trireme.config.pki.RecoveryKey;
import io.trireme.config.pki.RecoveryKeys;
import io.trireme.config.pki.RequestSigner;
import io.trireme.config.pki.SharedSecrets;
import io.trireme.node.announce.ElectionKey;
import io.trireme.operations.Attempt;
import io.trireme.operations.Task;
import io.trireme.operations.TaskFailedException;
import io.trireme.operations.TaskSource;
import io.trireme.operations.certificates.CertificateRotation;
import io.trireme.store.Bytes;
import io.trireme.store.KeyRange;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;
import io.trireme.store.memory.InMemoryStore;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The steps on the pki-dirs of two servers, which share only the store. */
final class ServerStepsTest {
    private static final List<String> NAMES = List.of("a", "b");

    @TempDir private static Path template;
    @TempDir private Path directory;
    private final InMemoryStore memory = new InMemoryStore();
    private final RotationStore store = new RotationStore(memory, () -> NAMES);
    private final Map<String, String> arguments =
            new TreeMap<>(Map.of(RotationPlans.SERVERS, "a,b"));
    private String operation = "first";
    private Instant now = Instant.now().minusSeconds(60);

    private interface Work {
        void run(ServerSteps steps, Attempt attempt) throws IOException;
    }

    /** Without the administrator, whose RSA key is slow to generate. */
    @BeforeAll
    static void createSecrets() throws IOException {
        ClusterPki.openOrCreate(template, Instant.now()).issueServer("a", List.of());
    }

    @BeforeEach
    void install() throws IOException {
        for (String name : NAMES) {
            join(name, template);
        }
    }

    @AfterEach
    void close() {
        memory.close();
    }

    private Path pki(String server) {
        return directory.resolve(server);
    }

    private void join(String server, Path through) throws IOException {
        SharedSecrets.read(through).write(pki(server));
        ClusterPki.openOrCreate(pki(server), now).issueServer(server, List.of());
    }

    private ServerConfig config(String server) throws IOException {
        String text =
                """
                name: %1$s
                cluster-id: test
                data-dir: /nowhere
                pki-dir: %2$s
                members: {%1$s: "127.0.0.1:2380"}
                api-bind: 127.0.0.1:6443
                etcd-bind: 127.0.0.1:2379
                """
                        .formatted(server, pki(server));
        return ServerConfig.load(
                Files.writeString(directory.resolve(server + ".yaml"), text), List.of());
    }

    private void on(String server, Work work) throws IOException {
        var steps = new ServerSteps(config(server), store, Optional::empty, () -> now);
        var task = Task.of(Task.Place.SERVER, server, "", arguments);
        work.run(steps, new Attempt(new TaskSource.Claim(operation, 1, 1, task), null));
    }

    private void everywhere(Work work) throws IOException {
        for (String server : NAMES) {
            on(server, work);
        }
    }

    /** Runs a phase with a repeated step. The servers must accept each other halfway. */
    private void phase(Work work) throws IOException {
        on("a", work);
        on("a", work);
        assertTrue(accepts("a", "b") && accepts("b", "a"));
        on("b", work);
    }

    private void check(String server) throws IOException {
        arguments.put(RotationPlans.SIGNERS, new CaFiles(pki("a")).signersDigest(now));
        on(server, ServerSteps::check);
    }

    private void trustBoth() throws Exception {
        everywhere(ServerSteps::prepare);
        on("a", ServerSteps::generate);
        everywhere(ServerSteps::trustBoth);
    }

    private void rotate() throws Exception {
        trustBoth();
        everywhere(ServerSteps::signNew);
    }

    private boolean accepts(String server, String other) throws IOException {
        var own = config(server).certificates();
        var others = config(other).certificates();
        for (int i = 0; i < own.size(); i++) {
            if (!verifies(
                    Credential.read(own.get(i)).cas(), Credential.read(others.get(i)).chain())) {
                return false;
            }
        }
        var _ =
                TokenKeys.read(
                        ClusterPki.tokenKey(pki(other)), ClusterPki.tokenPublicKeys(pki(server)));
        return true;
    }

    private static boolean verifies(List<X509Certificate> cas, List<X509Certificate> chain)
            throws IOException {
        var shown = chain.toArray(X509Certificate[]::new);
        try {
            if (chain.getFirst().getExtendedKeyUsage().contains("1.3.6.1.5.5.7.3.1")) {
                SslContexts.trusting(cas).checkServerTrusted(shown, "UNKNOWN");
            } else {
                SslContexts.trusting(cas).checkClientTrusted(shown, "EC");
            }
            return true;
        } catch (CertificateException _) {
            return false;
        }
    }

    private List<Credential> credentials(String server) throws IOException {
        var all = new ArrayList<Credential>();
        for (var files : config(server).certificates()) {
            all.add(Credential.read(files));
        }
        return all;
    }

    @Test
    void finishRejectsAllOldKeysWhileOldClientsStillVerifyTheServers() throws Exception {
        List<Credential> old = credentials("b");
        Path oldTokenKey = Files.copy(ClusterPki.tokenKey(pki("b")), directory.resolve("old.key"));
        everywhere(ServerSteps::prepare);
        on("a", ServerSteps::generate);
        phase(ServerSteps::trustBoth);
        // A server that has just become the leader repeats the step.
        on("b", ServerSteps::generate);
        phase(ServerSteps::signNew);
        assertTrue(CaBundle.awaitsFinish(pki("b")));

        check("b");
        phase((steps, _) -> steps.drop());

        List<Credential> current = credentials("b");
        for (int i = 0; i < old.size(); i++) {
            assertFalse(verifies(current.get(i).cas(), old.get(i).chain()));
            assertTrue(verifies(old.get(i).cas(), current.get(i).chain()));
        }
        assertThrows(
                IllegalArgumentException.class,
                () -> TokenKeys.read(oldTokenKey, ClusterPki.tokenPublicKeys(pki("b"))));
        assertFalse(CaBundle.awaitsFinish(pki("b")));
        assertFalse(Files.exists(pki("b").resolve("b-rotation.key")));
        assertEquals(SharedSecrets.read(pki("a")), SharedSecrets.read(pki("b")));
    }

    @Test
    void secondRotationWorksAndKeepsTheKeysOfTheAddressElections() throws Exception {
        byte[] firstKey =
                Pem.privateKey(Files.readAllBytes(ClusterPki.tokenKey(pki("a")))).getEncoded();
        rotate();
        everywhere((steps, _) -> steps.drop());
        operation = "second";
        now = now.plusSeconds(1);

        rotate();

        assertEquals(
                ElectionKey.derive(firstKey, "test"),
                ElectionKey.derive(ElectionSecret.read(pki("b")), "test"));
    }

    @Test
    void recoveryKeyIsReplacedEverywhereAndNeverStoredInTheClear() throws Exception {
        RecoveryKey old = RecoveryKey.read(RecoveryKey.file(template));
        RecoveryKey stray = RecoveryKey.generate();
        stray.write(RecoveryKey.file(pki("b")));
        everywhere(ServerSteps::prepareRecoveryKey);
        everywhere(ServerSteps::generateRecoveryKey);

        phase(ServerSteps::replaceRecoveryKey);

        RecoveryKey next = RecoveryKey.read(RecoveryKey.file(pki("a")));
        assertEquals(List.of(next, old), RecoveryKeys.ofServer(pki("a")).all());
        assertEquals(List.of(next, stray), RecoveryKeys.ofServer(pki("b")).all());
        try (var backup = memory.backup()) {
            assertFalse(
                    new String(backup.content().readAllBytes(), UTF_8)
                            .contains(next.text().strip()));
        }
    }

    @Test
    void backupFromBeforeTheFirstSignatureAcceptsBothKeysAndCanFinish() throws Exception {
        trustBoth();
        new CaFiles(pki("a")).readWithStaged("a").write(pki("restored"));
        ClusterPki.openOrCreate(pki("restored"), now).issueServer("restored", List.of());
        on("a", ServerSteps::signNew);

        assertEquals(SharedSecrets.read(pki("a")), SharedSecrets.read(pki("restored")));
        assertTrue(accepts("restored", "a") && accepts("restored", "b"));
        assertTrue(CaBundle.awaitsFinish(pki("restored")));
        check("restored");
        on("restored", (steps, _) -> steps.drop());
        assertFalse(accepts("restored", "b"));
    }

    @Test
    void undoneRotationLeavesNoKeyInBackups() throws Exception {
        trustBoth();
        everywhere(ServerSteps::trustOld);

        assertEquals(SharedSecrets.read(template), new CaFiles(pki("a")).readWithStaged("a"));
        assertFalse(Files.exists(new CaFiles(pki("a")).stagedFile("a")));
    }

    @Test
    void undoRestoresTheSharedSecrets() throws Exception {
        SharedSecrets before = SharedSecrets.read(pki("b"));
        rotate();

        phase(ServerSteps::signOld);
        phase(ServerSteps::trustOld);

        assertEquals(before, SharedSecrets.read(pki("b")));
        assertFalse(CaBundle.awaitsFinish(pki("b")));
    }

    @Test
    void serverThatJoinsBeforeTheFinishCanFinish() throws Exception {
        List<X509Certificate> oldCas = credentials("a").getFirst().cas();
        rotate();
        join("c", pki("b"));

        check("c");
        on("c", (steps, _) -> steps.drop());

        assertTrue(accepts("a", "c") && accepts("c", "a"));
        assertTrue(verifies(oldCas, credentials("c").getFirst().chain()));
    }

    @Test
    void storeHoldsNoNewPrivateKeyAndOnlyTheRecipientOpensItsEnvelope() throws Exception {
        trustBoth();

        var found =
                (RangeOutcome.Found)
                        memory.range(RangeRequest.of(KeyRange.prefix(Bytes.utf8("/"))));
        String stored =
                found.entries().stream()
                        .map(entry -> entry.value().toUtf8())
                        .collect(Collectors.joining());
        Envelope envelope = store.findEnvelopes().orElseThrow().servers().get("a");

        assertFalse(stored.contains("PRIVATE") || stored.contains("privateKey"));
        assertFalse(
                new String(Base64.getDecoder().decode(envelope.sealed()), UTF_8)
                        .contains("PRIVATE"));
        assertEquals(Optional.empty(), envelope.open(Envelope.Recipient.generate(), operation));
    }

    @Test
    void serverStartsWhicheverFileWasReplacedLast() throws Exception {
        everywhere(ServerSteps::prepare);
        everywhere(ServerSteps::generate);
        for (Work work :
                List.<Work>of(
                        ServerSteps::trustBoth, ServerSteps::signNew, (steps, _) -> steps.drop())) {
            Map<String, String> before = SharedSecrets.read(pki("a")).files();
            on("a", work);
            for (var file : SharedSecrets.read(pki("a")).files().entrySet()) {
                if (file.getValue().equals(before.get(file.getKey()))) {
                    continue;
                }
                Files.writeString(pki("a").resolve(file.getKey()), before.get(file.getKey()));
                assertStarts(config("a"));
                Files.writeString(pki("a").resolve(file.getKey()), file.getValue());
            }
        }
    }

    private void assertStarts(ServerConfig config) throws IOException {
        for (var shown : config.certificates()) {
            CertificateCheck.require(shown.authority(), shown.certificate(), shown.key(), now);
        }
        var _ =
                TokenKeys.read(
                        ClusterPki.tokenKey(config.pkiDir()),
                        ClusterPki.tokenPublicKeys(config.pkiDir()));
        assertTrue(RequestSigner.find(config.pkiDir(), now).isPresent());
    }

    @Test
    void finishIsRejectedWhileServersSignWithDifferentKeys() throws Exception {
        trustBoth();
        on("a", ServerSteps::signNew);

        check("a");
        assertFails("different keys", ServerSteps::check);
    }

    @Test
    void finishIsRejectedIfARotationWasAbandonedBeforeItReissuedTheCertificates() throws Exception {
        trustBoth();
        on("a", ServerSteps::signNew);
        for (String key : List.of("sa", "ca", "raft-ca", "etcd-ca", "front-proxy-ca")) {
            Files.copy(
                    pki("a").resolve(key + ".key"),
                    pki("b").resolve(key + ".key"),
                    StandardCopyOption.REPLACE_EXISTING);
        }

        check("a");
        assertFails("b still has certificates of the old CAs", ServerSteps::check);

        operation = "forced";
        now = now.plusSeconds(1);
        rotate();
        check("b");
    }

    @Test
    void caIsNotOfferedToAgentsIfAnOutsideCaHasIssuedTheApiCertificate() throws Exception {
        rotate();
        for (String suffix : List.of(".crt", ".key")) {
            Files.copy(
                    pki("b").resolve("b-etcd" + suffix),
                    pki("b").resolve("b-apiserver" + suffix),
                    StandardCopyOption.REPLACE_EXISTING);
        }

        try (var own = CertificateRotation.open(config("a"), () -> now);
                var outside = CertificateRotation.open(config("b"), () -> now)) {
            assertTrue(own.verifiesOwnApi());
            assertFalse(outside.verifiesOwnApi());
        }
    }

    @Test
    void serverWithoutACaKeyOrWithAForeignCertificateNamesTheManualWay() throws Exception {
        Files.copy(
                pki("b").resolve("b-etcd.crt"),
                pki("b").resolve("b-apiserver.crt"),
                StandardCopyOption.REPLACE_EXISTING);
        assertFails(
                "b-apiserver.crt: it was not signed by ca.crt; see \"Rotate by hand\"",
                ServerSteps::prepare);

        Files.delete(pki("b").resolve("raft-ca.key"));
        assertFails("lacks raft-ca.key; see \"Rotate by hand\"", ServerSteps::prepare);
    }

    @Test
    void secondCaOfAnImportedBundleIsTrustedUntilTheFinish() throws Exception {
        String clientCa = Files.readString(pki("a").resolve("etcd-ca.crt"));
        Files.writeString(pki("a").resolve("ca.crt"), clientCa.strip(), StandardOpenOption.APPEND);
        rotate();
        assertEquals(3, CaBundle.read(pki("a"), now).cas().size());

        on("a", (steps, _) -> steps.drop());

        assertEquals(1, CaBundle.read(pki("a"), now).cas().size());
    }

    private void assertFails(String words, Work work) {
        String message = assertThrows(TaskFailedException.class, () -> on("b", work)).getMessage();
        assertTrue(message.contains(words), message);
    }

    @Test
    void noKeyIsCreatedWhileAPlannedServerIsNoMember() throws IOException {
        everywhere(ServerSteps::prepareRecoveryKey);
        arguments.put(RotationPlans.SERVERS, "a,b,c");

        assertThrows(TaskFailedException.class, () -> on("a", ServerSteps::generateRecoveryKey));
        assertTrue(store.findEnvelopes().isEmpty());
    }

    @Test
    void serverDropsTheOldKeysByItselfOnlyOnceTheClusterHasFinished() throws Exception {
        Work repeat = (steps, _) -> steps.repeatFinish(CaBundle.read(pki("b"), now));
        rotate();
        on("a", (steps, _) -> steps.drop());
        on("b", repeat);
        assertTrue(CaBundle.awaitsFinish(pki("b")));

        store.putFinished(CaBundle.read(pki("a"), now).signerPem());
        store.deleteAll();
        on("b", repeat);

        assertEquals(SharedSecrets.read(pki("a")), SharedSecrets.read(pki("b")));
    }

    @Test
    void keysOfARotationThatTheStoreHasForgottenAreDeletedAfterCatchingUp() throws IOException {
        Path saved = CaFiles.rotationFile(config("a"));
        on("a", ServerSteps::prepare);

        on(
                "a",
                (steps, _) -> {
                    steps.deleteSaved(Optional.empty());
                    assertTrue(Files.exists(saved));
                    steps.deleteSaved(Optional.empty());
                });

        assertFalse(Files.exists(saved));
    }

    @Test
    void revertedServerGetsTheNewKeysUntilTheFinish() throws Exception {
        rotateAndRevert();

        exchangeKeys();

        assertEquals(SharedSecrets.read(pki("a")), SharedSecrets.read(pki("b")));
        assertTrue(store.findKeyRequest("b").isEmpty());
        check("b");
        phase((steps, _) -> steps.drop());
    }

    @Test
    void revertedServerCompletesItsFilesAfterACrash() throws Exception {
        rotateAndRevert();
        missed("b").sync(CaBundle.read(pki("b"), now));
        missed("a").sync(CaBundle.read(pki("a"), now));
        for (var file : new CaFiles(pki("a")).read().files().entrySet()) {
            Files.writeString(pki("b").resolve(file.getKey()), file.getValue());
        }

        exchangeKeys();

        check("b");
    }

    @Test
    void revertedServerGetsNothingOnceItsKeysAreRevoked() throws Exception {
        rotateAndRevert();
        on("a", (steps, _) -> steps.drop());

        exchangeKeys();

        assertEquals(SharedSecrets.read(template), SharedSecrets.read(pki("b")));
        assertFalse(accepts("a", "b"));
    }

    @Test
    void serverKeepsTheLaterKeysOfAnAbandonedRotation() throws Exception {
        rotateAndRecord();
        operation = "forced";
        now = now.plusSeconds(1);
        trustBoth();
        on("b", ServerSteps::signNew);
        SharedSecrets later = SharedSecrets.read(pki("b"));

        exchangeKeys();

        assertEquals(later, SharedSecrets.read(pki("b")));
    }

    private void rotateAndRecord() throws Exception {
        rotate();
        store.putPending(new RotationStore.Pending(CaBundle.read(pki("a"), now).signerPem(), now));
    }

    private void rotateAndRevert() throws Exception {
        rotateAndRecord();
        Files.move(pki("b"), pki("lost"));
        join("b", template);
    }

    private MissedRotation missed(String server) throws IOException {
        ServerConfig config = config(server);
        return new MissedRotation(
                config,
                store,
                new ServerSteps(config, store, Optional::empty, () -> now),
                () -> now);
    }

    private void exchangeKeys() throws IOException {
        MissedRotation b = missed("b");
        b.sync(CaBundle.read(pki("b"), now));
        missed("a").sync(CaBundle.read(pki("a"), now));
        b.sync(CaBundle.read(pki("b"), now));
    }
}
