package io.trireme.deploy;

import static io.trireme.deploy.TestCluster.patiently;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.config.ConfigText;
import io.trireme.config.ServerConfig;
import io.trireme.operations.recovery.RecoveredConfig;
import io.trireme.operations.recovery.StoreReplacement;
import io.trireme.store.Bytes;
import io.trireme.store.Members;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;
import io.trireme.store.Store;
import io.trireme.store.StoreException;
import io.trireme.store.Transaction;
import io.trireme.store.ratis.RatisStore;
import io.trireme.store.ratis.SurvivingMember;
import io.trireme.store.ratis.files.DamagedData;
import io.trireme.store.ratis.files.DataFolder;
import io.trireme.store.ratis.files.DataFolderException;
import io.trireme.store.ratis.files.RepairRecord;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** {@code trireme recover}, with members in this process. */
@Timeout(300)
final class RecoverIT {
    private static final String SURVIVOR = "server-1";
    private static final Bytes KEY = Bytes.utf8("/key");

    @TempDir private Path directory;
    private final CommandRun command = new CommandRun();

    private Path file() {
        return directory.resolve(SURVIVOR).resolve("server.yaml");
    }

    private ServerConfig config() {
        return ServerConfig.load(file(), List.of());
    }

    private String[] recover(String... options) {
        return Stream.concat(Stream.of("recover", "--config=" + file()), Stream.of(options))
                .toArray(String[]::new);
    }

    private static void write(Store store, String value) {
        patiently()
                .ignoreExceptionsInstanceOf(StoreException.class)
                .untilAsserted(() -> store.commit(Transaction.put(KEY, Bytes.utf8(value))));
        requireValue(store, value);
    }

    private static void requireValue(Store store, String value) {
        patiently()
                .ignoreExceptionsInstanceOf(StoreException.class)
                .untilAsserted(() ->
                        assertEquals(
                                value,
                                ((RangeOutcome.Found) store.range(RangeRequest.of(KEY)))
                                        .entries()
                                        .getFirst()
                                        .value()
                                        .toUtf8()));
    }

    @Test
    void onlyTheBestRespondingServerOfAMinorityRecovers() throws IOException {
        try (var members = TestCluster.of(directory, 5)) {
            var stores =
                    IntStream.rangeClosed(1, 5)
                            .mapToObj(i -> members.openStore("server-" + i))
                            .toList();
            stores.forEach(store -> write(store, "first"));
            write(stores.getFirst(), "received");
            members.close(SURVIVOR);
            String before = Files.readString(file()) + "# a comment\n";
            Files.writeString(file(), before);
            command.assertSaid(78, "are enough for a quorum", recover("--yes"));

            write(stores.get(1), "missed");
            List.of("server-3", "server-4", "server-5").forEach(members::close);
            command.assertSaid(78, "server-2 has newer data", recover("--yes"));

            members.close("server-2");
            command.assertSaid(2, "pass --yes", recover());
            command.assertSaid(
                    78, "cannot listen on 192.0.2.99", recover("--yes", "--address=192.0.2.99"));
            Files.writeString(file().resolveSibling("agent.env"), "OPTIONS=--node-ip=127.0.0.1\n");
            command.assertSaid(
                    78, "must be an IP address", recover("--yes", "--address=localhost"));
            assertEquals(0, command.run(recover("--dry-run")), command.err::toString);
            assertEquals(before, Files.readString(file()));

            String oldId = config().clusterId();
            assertEquals(
                    0, command.run(recover("--yes", "--address=127.0.0.2")), command.err::toString);

            RatisStore store = members.openStore(SURVIVOR);
            requireValue(store, "received");
            write(store, "alone");
            assertTrue(store.currentRevision().value() > 1_000_000_000);
            assertEquals(List.of(oldId), store.history().ancestors());
            assertEquals("127.0.0.2", config().raftBind().host());
            assertTrue(Files.readString(file()).contains("# a comment"));
            requireOldStore(oldId);
        }
    }

    @Test
    void serverThatIsBehindTheOffSiteArchiveRecoversOnlyIfTheLossIsAllowed() throws IOException {
        try (var members = TestCluster.of(directory, 1)) {
            RatisStore store = members.openStore(SURVIVOR);
            write(store, "kept");
            String claim =
                    "{\"clusterId\":\"%s\",\"directory\":\"trireme-own\"}"
                            .formatted(config().clusterId());
            long last =
                    store.commit(
                                    Transaction.put(
                                            Bytes.utf8("/trireme/archive/uploader"),
                                            Bytes.utf8(claim)))
                            .revision()
                            .value();
            members.close(SURVIVOR);
            Path offSite = directory.resolve("off-site");
            String before = Files.readString(file()) + "archive-url: " + offSite + "\n";
            Files.writeString(file(), before);
            command.assertSaid(78, "cannot tell whether the off-site archive", recover("--yes"));

            String full = "full-%1$019d-%1$019d-20300102T030405.000Z.sealed".formatted(last + 1);
            Files.createFile(Files.createDirectories(offSite.resolve("trireme-own")).resolve(full));
            command.assertSaid(
                    78,
                    "up to revision %d of 2030-01-02T03:04:05Z, and this server only up to revision %d"
                            .formatted(last + 1, last),
                    recover("--yes"));
            assertEquals(before, Files.readString(file()));

            assertEquals(0, command.run(recover("--yes", "--allow-loss")), command.err::toString);
            requireValue(members.openStore(SURVIVOR), "kept");
        }
    }

    /**
     * @param stage how far the interrupted run got: 0 built the new store, 1 wrote the
     *     configuration, 2 moved a part of the old store, and 3 a part of the new one
     */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void interruptedRecoveryIsFinishedByTheNextRun(int stage) throws IOException {
        try (var members = TestCluster.of(directory, 1)) {
            write(members.openStore(SURVIVOR), "kept");
            members.close(SURVIVOR);
            String oldId = config().clusterId();
            interruptAt(stage);
            if (stage > 0) {
                assertThrows(DataFolderException.class, () -> members.openStore(SURVIVOR));
                assertEquals(1, command.run("status", "--config=" + file()));
                assertTrue(
                        command.out
                                .toString()
                                .matches(
                                        "Unavailable: .*\n\nthe recovery of server-1 was interrupted(?s).*"),
                        command.out::toString);
            }

            assertEquals(0, command.run(recover("--yes")), command.err::toString);

            requireValue(members.openStore(SURVIVOR), "kept");
            requireOldStore(oldId);
            assertFalse(Files.exists(config().dataDir().resolve("recovering")));
        }
    }

    @Test
    void everyRecoveredClusterIsRememberedThroughASelfRepair() throws IOException {
        var replaced = new ArrayList<String>();
        try (var members = TestCluster.of(directory, 1)) {
            for (String value : List.of("first", "second")) {
                write(members.openStore(SURVIVOR), value);
                members.close(SURVIVOR);
                replaced.add(config().clusterId());
                assertEquals(0, command.run(recover("--yes")), command.err::toString);
            }
        }

        var member = new Members.Member(SURVIVOR, "127.0.0.1:1", Optional.empty(), false);
        var repair =
                new RepairRecord(
                        RepairRecord.Stage.SETTING_ASIDE, Instant.EPOCH, member, 0, List.of());
        new DamagedData(DataFolder.existing(config().dataDir()), repair).setAside();

        assertEquals(
                replaced, DataFolder.existing(config().dataDir()).record().replacedClusterIds());
    }

    @Test
    void kubeconfigLosesTheOldVirtualIpAndKeepsItsOtherEntries() throws IOException {
        try (var members = TestCluster.of(directory, 1)) {
            write(members.openStore(SURVIVOR), "kept");
        }
        int port = config().apiBind().port();
        Files.writeString(
                file(),
                RecoveredConfig.withVirtualIp(ConfigText.read(file()), "192.0.2.9")
                        .put("api-bind", "api-bind: 0.0.0.0:" + port)
                        .put("api-advertise", "api-advertise: 127.0.0.1:" + port)
                        .text());
        String text = "server: https://%s:" + port + "\ntoken: another\n";
        Path kubeconfig =
                Files.writeString(
                        directory.resolve("admin.kubeconfig"), text.formatted("192.0.2.9"));

        assertEquals(0, command.run(recover("--yes", "--virtual-ip=none")), command.err::toString);

        assertEquals(text.formatted("127.0.0.1"), Files.readString(kubeconfig));
    }

    private void interruptAt(int stage) throws IOException {
        Path data = config().dataDir();
        ConfigText text = RecoveredConfig.alone(ConfigText.read(file()), config(), "next");
        var replacement = new StoreReplacement(text.load());
        try (var survivor = SurvivingMember.open(data)) {
            replacement.prepare(survivor, 1000, Instant.EPOCH, _ -> {});
        }
        Path built;
        try (var work = Files.list(data.resolve("recovering"))) {
            built = work.findFirst().orElseThrow();
        }
        if (stage > 0) {
            Files.writeString(file(), text.text());
        }
        if (stage == 2) {
            Files.move(
                    data.resolve("member"),
                    Files.createDirectory(built.resolveSibling("old")).resolve("member"));
        }
        if (stage == 3) {
            replacement.finish();
            Files.move(data.resolve("member"), Files.createDirectories(built).resolve("member"));
        }
    }

    private void requireOldStore(String clusterId) throws IOException {
        try (var old = SurvivingMember.open(new StoreReplacement(config()).kept())) {
            assertEquals(clusterId, old.clusterId());
            assertEquals(
                    1,
                    old.backup(
                                    directory.resolve("scratch"),
                                    directory.resolve("backup"),
                                    Instant.EPOCH)
                            .backup()
                            .keys());
        }
    }
}
