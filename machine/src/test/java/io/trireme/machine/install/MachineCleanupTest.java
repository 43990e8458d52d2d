package io.trireme.machine.install;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.trireme.api.names.IpRange;
import io.trireme.config.ConfigException;
import io.trireme.config.HostPort;
import io.trireme.config.ServerConfig;
import io.trireme.config.admin.RejectedException;
import io.trireme.config.pki.BootstrapPki;
import io.trireme.config.pki.ClusterPki;
import io.trireme.config.pki.EncryptionKey;
import io.trireme.config.pki.RecoveryKey;
import io.trireme.config.pki.RecoveryKeys;
import io.trireme.config.wait.Wait;
import io.trireme.node.agent.CaHash;
import io.trireme.operations.backups.BackupInventory;
import io.trireme.operations.check.ClusterCheck;
import io.trireme.operations.join.ClusterTokens;
import io.trireme.protection.backup.BackupDirectory;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The files that the commands delete and keep, on a server without a node in a temporary root. */
@Tag("linux")
final class MachineCleanupTest {
    private final Set<Service> running = EnumSet.noneOf(Service.class);
    private final List<String> reported = new ArrayList<>();

    @TempDir Path root;

    private MachineFiles files;
    private Machine machine;

    private final class FakeServices implements Services {
        @Override
        public void start(Service service) {
            running.add(service);
        }

        @Override
        public void restart(Service service) {
            running.add(service);
        }

        @Override
        public boolean isRunning(Service service) {
            return running.contains(service);
        }

        @Override
        public void remove(Service service) {
            running.remove(service);
        }

        @Override
        public String logTail(Service service) {
            return "";
        }

        @Override
        public String describe() {
            return "";
        }
    }

    @BeforeEach
    void prepare() throws IOException {
        files = new MachineFiles(root.toRealPath());
        write(files.mountTable(), "");
        machine =
                new Machine(
                        new Machine.Host(files, root, new FakeServices(), () -> {}),
                        _ -> {
                            throw new AssertionError("this machine has no agent");
                        },
                        reported::add,
                        Duration.ofMinutes(1),
                        InstantSource.system());
    }

    @Test
    void lastServerDeletesItsStateAndKeepsOtherFiles() throws Exception {
        install(Map.of());
        write(files.logs().resolve("server.log.1"), "");
        write(files.audit().resolve("a.log"), "");
        var others =
                List.of(
                        files.agentData().resolve("kubelet/volume"),
                        files.logs().resolve("balancer.log"),
                        files.etc().resolve("tokens.csv"));
        for (Path file : others) {
            write(file, "");
        }

        forceLeave();

        others.forEach(file -> assertTrue(Files.exists(file), file::toString));
        for (Path gone :
                List.of(
                        files.store(),
                        files.audit(),
                        files.pki(),
                        files.installRecord(),
                        files.logs().resolve("server.log.1"))) {
            assertFalse(Files.exists(gone), gone::toString);
        }
        assertEquals(Set.of(), running);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void forcedLeaveSetsTheStoreAndTheKeysAsideAndSaysWhere(boolean linkedStore) throws Exception {
        install(Map.of());
        write(files.store().resolve("raft/log"), "entries");
        if (linkedStore) {
            Files.createSymbolicLink(
                    files.store(), Files.move(files.store(), root.resolve("disk")));
        }

        forceLeave();

        var said =
                Pattern.compile(
                                "keep the store in (\\S+), and the keys and the configuration in (\\S+);")
                        .matcher(reported.toString());
        assertTrue(said.find(), reported::toString);
        var kept = ServerConfig.load(Path.of(said.group(2), "server.yaml"), List.of());
        assertEquals(Path.of(said.group(1)), kept.dataDir());
        assertEquals("entries", Files.readString(kept.dataDir().resolve("raft/log")));
        assertEquals("key", Files.readString(kept.pkiDir().resolve("recovery.key")));
        assertTrue(new InstallRecord("join", "", "").isNew(files));
    }

    @Test
    void movedStoreAndDamagedRetiredKeyDoNotPreventLeaving() throws Exception {
        var kept = KeptState.at(files, machine.now(), KeptState.Elsewhere.KEYS_AND_DATA, Set.of());
        assertEquals(Optional.empty(), kept.describe());

        write(files.pki().resolve("recovery-retired-0123456789abcdef.key"), "damaged");

        assertEquals(
                Optional.of("the keys that no other server has in " + kept.keys()),
                kept.describe());
    }

    @Test
    void serverOfALivingClusterKeepsOnlyWhatLaterServersLack() throws Exception {
        install(Map.of());
        write(files.pki().resolve("ca.key"), "ca");
        write(files.store().resolve("damaged-1/member"), "old");
        List<RecoveryKey> keys = Stream.generate(RecoveryKey::generate).limit(3).toList();
        keys.getFirst().write(files.recoveryKey());
        for (RecoveryKey key : keys) {
            RecoveryKeys.replace(files.pki(), key);
        }
        var kept =
                KeptState.at(
                        files,
                        machine.now(),
                        KeptState.Elsewhere.KEYS_AND_DATA,
                        reportedByAServerWith(keys.subList(1, 3)));

        machine.wipe(false, Optional.of(kept));

        try (var left = Files.walk(files.root())) {
            assertEquals(
                    Set.of(
                            files.mountTable(),
                            kept.data().resolve("damaged-1/member"),
                            RecoveryKeys.retiredFile(kept.keys(), keys.getFirst().id())),
                    left.filter(Files::isRegularFile).collect(Collectors.toSet()));
        }
    }

    @Test
    void currentRecoveryKeyStaysIfTheOtherServersHaveAnother() throws Exception {
        install(Map.of());
        var own = RecoveryKey.generate();
        own.write(files.recoveryKey());
        Set<String> others = reportedByAServerWith(List.of(RecoveryKey.generate()));
        var kept = KeptState.at(files, machine.now(), KeptState.Elsewhere.KEYS, others);

        machine.wipe(false, Optional.of(kept));

        assertEquals(own, RecoveryKey.read(RecoveryKey.file(kept.keys())));
    }

    /** The inventory's key ids after these keys have replaced each other. */
    private Set<String> reportedByAServerWith(List<RecoveryKey> keys) throws IOException {
        var other = new MachineFiles(root.resolve("other"));
        var server =
                ServerSettings.first(
                                other,
                                spec(Map.of()),
                                IpRange.find("192.0.2.0/24").orElseThrow(),
                                "id")
                        .validate();
        Files.createDirectories(other.pki());
        for (RecoveryKey key : keys) {
            RecoveryKeys.replace(other.pki(), key);
        }
        Set<String> ids = Set.copyOf(BackupInventory.read(server).keyIds());
        MachineFiles.delete(other.root());
        return ids;
    }

    @Test
    void stoppedServerOfALivingClusterKeepsItsStoreWithoutKeys() throws Exception {
        install(Map.of());
        var key = RecoveryKey.generate();
        key.write(files.recoveryKey());
        var kept = KeptState.at(files, machine.now(), KeptState.Elsewhere.KEYS, Set.of(key.id()));

        machine.wipe(false, Optional.of(kept));

        assertTrue(Files.exists(kept.data().resolve("data")));
        assertFalse(Files.exists(files.etc()));
    }

    @Test
    void keptStoreKeepsTheEncryptionKeysThatNoOtherServerHas() throws Exception {
        var server = install(Map.of()).validate();
        var shared = EncryptionKey.generate();
        var own = EncryptionKey.generate();
        EncryptionKey.addAll(EncryptionKey.file(files.pki()), List.of(shared));
        var others = Set.copyOf(BackupInventory.read(server).keyIds());
        EncryptionKey.addAll(EncryptionKey.file(files.pki()), List.of(own));
        var kept = KeptState.at(files, machine.now(), KeptState.Elsewhere.KEYS, others);

        machine.wipe(false, Optional.of(kept));

        assertEquals(List.of(own), EncryptionKey.readAll(EncryptionKey.file(kept.keys())));
    }

    @Test
    void damagedEncryptionKeyStaysWhole() throws Exception {
        install(Map.of());
        write(EncryptionKey.file(files.pki()), "damaged");
        var kept = KeptState.at(files, machine.now(), KeptState.Elsewhere.KEYS, Set.of());

        machine.wipe(false, Optional.of(kept));

        assertEquals("damaged", Files.readString(EncryptionKey.file(kept.keys())));
    }

    @Test
    void backupsAreRedundantOnlyBesideAnotherServersSealedBackupOfThisCluster() throws Exception {
        var server = install(Map.of()).validate();
        String own =
                new BackupDirectory(server)
                        .archive()
                        .toString()
                        .replace("archive", "20300102T030405Z.backup");
        String others = own.replace("trireme-a-", "trireme-b-");
        String foreign = "/b/trireme-b-00000000-20300102T030405Z.backup";
        var copies = new RedundantCopies(files, server);

        assertTrue(copies.areBackupsRedundant(List.of(listed(others, true))));
        assertFalse(
                copies.areBackupsRedundant(
                        List.of(listed(own, true), listed(others, false), listed(foreign, true))));
        var onNas = install(Map.of("backup-dir", root.resolve("nas").toString())).validate();
        assertFalse(
                new RedundantCopies(files, onNas)
                        .areBackupsRedundant(List.of(listed(others, true))));
    }

    private static BackupInventory.BackupFile listed(String file, boolean secrets) {
        return new BackupInventory.BackupFile(file, "2030-01-02T03:04:05Z", 1, secrets);
    }

    @Test
    void keysOfAnEarlierLeaveAreRedundantIfTheyOpenThisCluster() throws Exception {
        var server = install(Map.of()).validate();
        write(files.pki().resolve("ca.key"), "ca");
        var redundant =
                Map.of(
                        "recovery-id.key", "key",
                        "left-1/pki/ca.key", "ca",
                        "left-1/pki/admin.key", "earlier",
                        "left-1/pki/recovery.key", "key");
        var needed =
                Map.of(
                        "recovery-other.key", "other",
                        "left-1/pki/encryption.key", "earlier",
                        "left-2/pki/ca.key", "other",
                        "left-2/pki/admin.key", "other");
        for (var kept : List.of(redundant, needed)) {
            for (var file : kept.entrySet()) {
                write(files.etc().resolve(file.getKey()), file.getValue());
            }
        }

        assertEquals(
                redundant.keySet().stream().map(files.etc()::resolve).collect(Collectors.toSet()),
                Set.copyOf(new RedundantCopies(files, server).earlierKeys()));
    }

    @Test
    void secretsInUserDataAreOverwrittenAndAllOtherBytesStay() throws Exception {
        String secrets = secretsExpiring(machine.now()).text();
        String token = "abcdef.0123456789abcdef." + "a".repeat(64);
        Path cache = files.root().resolve("var/lib/cloud/instances/i-1/obj.pkl");
        write(cache.resolveSibling("boot-finished"), "");
        Files.writeString(cache, "\u0080\u00ff " + secrets + "\n" + token + "\n", ISO_8859_1);
        UserData found = UserData.find(files);
        assertEquals(List.of(cache), found.files());

        found.erase(reported::add);

        assertEquals(
                "\u0080\u00ff %s\n%s\n"
                        .formatted("x".repeat(secrets.length()), "x".repeat(token.length())),
                Files.readString(cache, ISO_8859_1));
    }

    @Test
    void finalCheckFailsIfItCannotRunButNotOnAMachineWithoutANode() throws Exception {
        var check =
                new MachineCheck(
                        machine,
                        new ClusterCheck(Duration.ofMinutes(1), new Random(1), reported::add));
        assertFalse(check.afterInstall().failed());

        Files.createDirectories(files.agentEnv());

        assertTrue(check.afterInstall().failed(), reported::toString);
    }

    @Test
    void forcedLeaveKeepsTheAuditLog() throws Exception {
        install(Map.of());
        write(files.audit().resolve("a.log"), "events");

        forceLeave();

        String kept = reported.toString().replaceFirst(".*the audit log in (\\S+);.*", "$1");
        assertEquals("events", Files.readString(Path.of(kept, "a.log")));
    }

    @Test
    void declinedLeaveNamesTheClusterAndChangesNothing() throws Exception {
        install(Map.of());
        var leave = new Leave(machine, new Leave.Options(false, true, true, Set.of()));

        var declined =
                assertThrows(
                        IOException.class,
                        () ->
                                leave.run(question -> {
                                    throw new IOException(question);
                                }));

        assertEquals(
                "Take this machine out of the cluster at https://192.0.2.11:6443?",
                declined.getMessage());
        assertTrue(Files.exists(files.serverConfig()));
    }

    @Test
    void lastServerIsNotSentToAnotherServer() throws Exception {
        install(Map.of());

        forceLeave();

        assertEquals(
                List.of(
                        "a is the last server: the cluster is deleted.",
                        "Leaving takes these steps:"),
                reported.subList(1, 3));
    }

    @Test
    void nothingIsDeletedWhileAFileSystemIsMountedInside() throws Exception {
        install(Map.of());
        Path mounted = files.pki().resolve("vault");
        write(mounted.resolve("key"), "");
        write(files.mountTable(), "1 2 0:3 / " + mounted + " rw - tmpfs tmpfs rw\n");

        assertFails(IOException.class, mounted + " is mounted", this::forceLeave);

        assertTrue(Files.exists(mounted.resolve("key")));
        assertTrue(MachineFiles.hasContent(files.store()));
    }

    @Test
    void recoveryKeyStaysForBackupsInAnotherDirectory() throws Exception {
        install(Map.of("backup-dir", root.resolve("nas").toString()));
        write(root.resolve("nas/one.backup"), "");

        forceLeave();

        assertEquals("key", Files.readString(files.etc().resolve("recovery-id.key")));
    }

    @Test
    void possiblyLastCopyOfTheRecoveryKeyStaysWithoutLocalBackups() throws Exception {
        install(Map.of());

        forceLeave();

        assertEquals("key", Files.readString(files.etc().resolve("recovery-id.key")));
    }

    @Test
    void serverThatLostItsConfigurationDoesNotLeaveAsAWorker() throws Exception {
        install(Map.of());
        Files.delete(files.serverConfig());

        assertFails(
                RejectedException.class,
                "has data; restore the file",
                () ->
                        new Leave(machine, new Leave.Options(false, false, false, Set.of()))
                                .run(_ -> {}));

        assertTrue(MachineFiles.hasContent(files.store()));
        assertEquals(Set.of(Service.SERVER), running);
    }

    @ParameterizedTest
    @ValueSource(strings = {"admin.kubeconfig", "pki/admin.crt"})
    void initKeepsTheKeysOfAServerWhoseConfigurationAndDiskAreMissing(String sign)
            throws Exception {
        ServerSettings settings = install(Map.of());
        write(files.etc().resolve(sign), "");
        Files.delete(files.serverConfig());
        MachineFiles.delete(files.store());

        assertFails(
                RejectedException.class,
                "restore the file",
                () -> new Init(machine, spec(Map.of()), Optional.empty()).createSecrets(settings));

        assertEquals("key", Files.readString(files.recoveryKey()));
    }

    @Test
    void initDeletesARestoredStoreThatNoServerHasUsed() throws Exception {
        ServerSettings settings = install(Map.of());
        Files.delete(files.serverConfig());
        write(files.restoreMark(), "");

        new Init(machine, spec(Map.of()), Optional.empty()).createSecrets(settings);

        assertFalse(MachineFiles.hasContent(files.store()));
    }

    @Test
    void leaveDeletesWhatAKilledImportLeft() throws Exception {
        install(Map.of());
        write(files.unfinishedStore().resolve("member"), "");
        write(files.importWork().resolve("pki/ca.key"), "");
        write(files.restoreMark(), "");

        forceLeave();

        for (Path left :
                List.of(files.unfinishedStore(), files.importWork(), files.restoreMark())) {
            assertFalse(Files.exists(left), left::toString);
        }
    }

    @Test
    void memberOfTheSameNameAtAnotherAddressIsNotThisServer() throws Exception {
        var server = install(Map.of()).validate();
        Leave.requireOwnAddress(server, new HostPort("192.0.2.11", 2380));
        assertFails(
                RejectedException.class,
                "member a is at 192.0.2.12:2380",
                () -> Leave.requireOwnAddress(server, new HostPort("192.0.2.12", 2380)));
    }

    @Test
    void linkedStateDirectoryIsRejectedUnderSystemd() throws Exception {
        var server =
                ServerSettings.first(
                        files, spec(Map.of()), IpRange.find("192.0.2.0/24").orElseThrow(), "id");
        Path disk = Files.createDirectories(files.root().resolve("var/my disk"));
        Files.createDirectories(files.serverState().getParent());
        Files.createSymbolicLink(files.serverState(), Path.of("../my disk"));
        assertEquals(Optional.empty(), files.findLinkProblem());
        Files.createDirectories(root.resolve("run/systemd/system"));

        Preflight checks = machine.check(Optional.of(server.validate()), Optional.empty());

        assertFails(
                RejectedException.class,
                disk.getParent() + "/my\\040disk " + files.serverState() + " none bind",
                checks::requirePassed);
    }

    @Test
    void onlyAFirstRunRejectsARunningService() throws Exception {
        running.add(Service.SERVER);
        Preflight first = machine.check(Optional.empty(), Optional.empty());
        assertFails(RejectedException.class, "trireme-server is running", first::requirePassed);

        install(Map.of());
        machine.check(Optional.empty(), Optional.empty()).requirePassed();
    }

    @Test
    void failedFirstRunKeepsOnlyEarlierBackups() throws Exception {
        write(files.backups().resolve("old.backup"), "");

        assertFails(IOException.class, "no quorum", () -> failInstallation(() -> {}));

        assertTrue(Files.exists(files.backups().resolve("old.backup")));
        assertFalse(Files.exists(files.etc()));
        assertFalse(Files.exists(files.store()));
        assertEquals(Set.of(), running);
    }

    @Test
    void failedFirstRunDeletesItsBackupInAnotherDirectory() throws Exception {
        Path nas = root.resolve("nas");
        write(nas.resolve("old.backup"), "");
        Wait.Attempt<Void, IOException> steps =
                () -> {
                    var server = install(Map.of("backup-dir", nas.toString())).validate();
                    String archive = new BackupDirectory(server).archive().toString();
                    write(Path.of(archive.replaceFirst("archive$", "29990101T000000Z.backup")), "");
                    throw new IOException("no quorum");
                };

        assertFails(
                IOException.class,
                "no quorum",
                () -> machine.install(new InstallRecord("init", "", ""), steps, () -> {}));

        try (var left = Files.list(nas)) {
            assertEquals(List.of(nas.resolve("old.backup")), left.toList());
        }
    }

    @Test
    void failedFirstRunKeepsAnEarlierAuditLog() throws Exception {
        write(files.audit().resolve("a.log"), "earlier");

        assertFails(IOException.class, "no quorum", () -> failInstallation(() -> {}));

        Path kept =
                Path.of(
                        reported.getFirst()
                                .replaceFirst("Kept the earlier audit log in (.*)\\.", "$1"));
        assertEquals("earlier", Files.readString(kept.resolve("a.log")));
    }

    @Test
    void failedFirstRunKeepsTheServerIfItsMemberCannotBeRemoved() throws Exception {
        assertFails(
                IOException.class,
                "no quorum",
                () ->
                        failInstallation(() -> {
                            throw new IOException("unreachable");
                        }));

        assertTrue(MachineFiles.hasContent(files.store()));
        assertEquals(Set.of(Service.SERVER), running);
    }

    @Test
    void serverThatIsNotInItsOwnListIsRejected() throws Exception {
        var secrets = secretsExpiring(machine.now().plusSeconds(3600));
        var unlisted =
                new Unattended(machine, spec(Map.of()), List.of(new HostPort("127.0.0.1", 1)));
        assertFails(
                ConfigException.class,
                "including this machine's 192.0.2.11",
                () -> unlisted.plan(secrets, false));
    }

    @Test
    void secretsFileFoundsOnlyUntilItsDeadline() throws Exception {
        var deadline = Instant.parse("2030-01-02T03:04:05Z");
        String text = secretsExpiring(deadline).text();
        var secrets = PreparedSecrets.read(Files.writeString(root.resolve("secrets"), text));

        assertEquals(Optional.empty(), secrets.findFoundingObstacle(deadline));
        assertEquals(
                Optional.of("the secrets file could create a cluster only until " + deadline),
                secrets.findFoundingObstacle(deadline.plusSeconds(1)));
    }

    @Test
    void expiredSecretsFileIsRejectedWithTheRemedy() throws Exception {
        var secrets = secretsExpiring(Instant.parse("2020-01-02T03:04:05Z"));
        var listed =
                new Unattended(machine, spec(Map.of()), List.of(new HostPort("192.0.2.11", 6443)));
        assertFails(
                ConfigException.class,
                "expired at 2020-01-02T03:04:05Z. Nothing was changed; to join a cluster, run `trireme prepare --existing",
                () -> listed.plan(secrets, false));
    }

    @Test
    void denialOfPodMetadataSurvivesAChangeOfTheAgentsOptions() throws Exception {
        var env =
                AgentEnv.of(
                        new HostPort("192.0.2.11", 6443),
                        new CaHash("0".repeat(64)),
                        spec(Map.of()));
        write(files.agentEnv(), env.withoutPodMetadata().text());

        AgentEnv.read(files).withAddress("192.0.2.12").writeOptions(files);

        assertEquals(
                Map.of("TRIREME_POD_METADATA_ACCESS", "deny"), AgentEnv.read(files).environment());
    }

    @Test
    void machineFromATemplateIsRecognisedByTheFileThatTheTemplateWrites() throws Exception {
        assertFalse(files.isFromTemplate());
        String template = Files.readString(Path.of("../deploy/unattended/cloud-init/worker.yaml"));

        write(root.resolve(template.replaceFirst("(?s).*?path: /(\\S+).*", "$1")), "");

        assertTrue(files.isFromTemplate());
    }

    private static PreparedSecrets secretsExpiring(Instant expiry) throws IOException {
        Duration day = Duration.ofDays(1);
        Instant written = expiry.minus(day);
        return PreparedSecrets.generate(BootstrapPki.generate(written), written, Optional.of(day));
    }

    @Test
    void machineWithAStoreDoesNotCountAsEmpty() throws Exception {
        write(files.store().resolve("data"), "");
        var secrets = secretsExpiring(machine.now().plusSeconds(3600));
        var listed =
                new Unattended(machine, spec(Map.of()), List.of(new HostPort("192.0.2.11", 6443)));
        assertFails(RejectedException.class, "store exists", () -> listed.plan(secrets, false));
    }

    @Test
    void agentIsAddedOnlyWithItsServersClusterNameAndAddress() throws Exception {
        install(Map.of());
        Files.delete(files.recoveryKey());
        var prepared = secretsExpiring(machine.now());
        prepared.createCa(files.pki(), machine.now());
        ClusterPki.openOrCreate(files.pki(), machine.now()).issueServer("a", List.of());
        CaHash own = ClusterTokens.caHash(files.pki().resolve("ca.crt"));
        String remedy = "pass --name a --address 192.0.2.11";

        assertAgentRefused("another cluster", "a", "192.0.2.11", new CaHash("0".repeat(64)));
        assertAgentRefused(remedy, "b", "192.0.2.11", own);
        assertAgentRefused(remedy, "a", "192.0.2.12", prepared.caHash());
        assertFalse(Files.exists(files.agentEnv()));
        write(
                files.agentEnv(),
                new AgentEnv("https://a", own.toString(), List.of("--max-pods=5"), new TreeMap<>())
                        .text());
        assertAgentRefused("has other options", "a", "192.0.2.11", own);
        assertEquals(Set.of(Service.SERVER), running);
    }

    private void assertAgentRefused(String message, String name, String address, CaHash cluster) {
        var worker =
                new MachineSpec(name, address, false, true, List.of(), new TreeMap<>(), List.of());
        assertFails(
                RejectedException.class, message, new AddedAgent(machine, worker, cluster)::run);
    }

    private void failInstallation(Waiter.Action leaveCluster)
            throws IOException, InterruptedException {
        machine.install(
                new InstallRecord("init", "", ""),
                () -> {
                    install(Map.of());
                    throw new IOException("no quorum");
                },
                leaveCluster);
    }

    private static MachineSpec spec(Map<String, String> settings) {
        return new MachineSpec(
                "a", "192.0.2.11", true, false, List.of(), new TreeMap<>(settings), List.of());
    }

    private ServerSettings install(Map<String, String> keys) throws IOException {
        var settings =
                ServerSettings.first(
                        files, spec(keys), IpRange.find("192.0.2.0/24").orElseThrow(), "id");
        new InstallRecord("init", "", "").write(files);
        write(files.serverConfig(), settings.text());
        write(files.recoveryKey(), "key");
        write(files.store().resolve("data"), "");
        running.add(Service.SERVER);
        return settings;
    }

    private void forceLeave() throws IOException, InterruptedException {
        new Leave(machine, new Leave.Options(false, true, true, Set.of())).run(_ -> {});
    }

    private static void write(Path file, String text) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    private static void assertFails(
            Class<? extends Exception> type, String message, Executable call) {
        var thrown = assertThrows(type, call);
        assertTrue(thrown.getMessage().contains(message), thrown::getMessage);
    }
}
