package io.trireme.operations.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.config.ConfigException;
import io.trireme.config.ConfigSource;
import io.trireme.config.ServerConfig;
import io.trireme.config.SettingsReport;
import io.trireme.config.admin.RejectedException;
import io.trireme.config.pki.EncryptionKey;
import io.trireme.operations.Attempt;
import io.trireme.operations.OperationSimulation;
import io.trireme.operations.Plan;
import io.trireme.operations.Step;
import io.trireme.operations.Task;
import io.trireme.operations.TaskSource;
import io.trireme.store.AnswerSpace;
import io.trireme.store.Bytes;
import io.trireme.store.Consistency;
import io.trireme.store.KeyRange;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.memory.ForwardingStore;
import io.trireme.store.memory.InMemoryStore;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** The tasks of a change, run one by one for servers that share a store in memory. */
final class SettingsOperationTest {
    @TempDir private Path directory;
    private final InMemoryStore store = new InMemoryStore();
    private final SortedMap<String, FakeServer> servers = new TreeMap<>();

    /** While present, serializable reads see this revision, as on a member that replays its log. */
    private Optional<Revision> replayedTo = Optional.empty();

    private final Store member =
            new ForwardingStore(store) {
                @Override
                public RangeOutcome range(RangeRequest request, AnswerSpace space) {
                    boolean stale =
                            replayedTo.isPresent()
                                    && request.consistency() == Consistency.SERIALIZABLE;
                    return store.range(stale ? request.at(replayedTo.get()) : request, space);
                }
            };

    private final class FakeServer implements SettingsTarget {
        final ConfigSource source;
        final SettingsFollower follower;
        final SettingsOperation operation;
        int retention;

        FakeServer(ConfigSource source) {
            this.source = source;
            var loaded = source.load();
            retention = loaded.config().backups().retention();
            follower = new SettingsFollower(loaded, member, this, InstantSource.system());
            operation =
                    new SettingsOperation(
                            follower, SettingsOperationTest.this::reports, InstantSource.system());
        }

        @Override
        public void validate(ServerConfig next, List<String> changed) {}

        @Override
        public boolean canApply(String key, ServerConfig next) {
            return key.equals("backup-retention") || key.equals("token-file");
        }

        @Override
        public void apply(String key, ServerConfig next) {
            retention = next.backups().retention();
        }
    }

    @BeforeEach
    void start() throws IOException {
        EncryptionKey.addAll(EncryptionKey.file(directory), List.of(EncryptionKey.generate()));
        start("a");
        start("b");
    }

    @AfterEach
    void close() {
        store.close();
    }

    private FakeServer start(String name, String... overrides) throws IOException {
        Path file =
                Files.writeString(
                        directory.resolve(name + ".yaml"),
                        "{name: %s, cluster-id: test, data-dir: %s/data, pki-dir: %s, members: {%s: 'h:1'}, api-bind: 'h:2', backup-retention: 3, cluster-cidr: 10.244.0.0/16}"
                                .formatted(name, directory, directory, name));
        servers.put(name, new FakeServer(new ConfigSource(file, List.of(overrides))));
        return servers.get(name);
    }

    private SortedMap<String, Optional<SettingsReport>> reports() {
        var reports = new TreeMap<String, Optional<SettingsReport>>();
        servers.forEach((name, server) -> reports.put(name, Optional.of(server.follower.report())));
        return reports;
    }

    private Plan submit(SettingsChange change) throws Exception {
        SettingsOperation operation = servers.get("a").operation;
        Plan plan = operation.plan(change.parameters(), OperationSimulation.cluster());
        operation.prepare(change.parameters(), plan);
        return plan;
    }

    private Plan set(String... arguments) throws Exception {
        return submit(SettingsChange.setting(List.of(arguments)));
    }

    /** Runs it twice, since any task may be repeated. */
    private void run(Task task) throws Exception {
        var action =
                servers.get(task.machine().isEmpty() ? "a" : task.machine())
                        .operation
                        .actions()
                        .get(task.action());
        var attempt = new Attempt(new TaskSource.Claim("op", 1, 1, task), null);
        action.run(attempt);
        action.run(attempt);
    }

    private void run(List<Step> steps) throws Exception {
        for (Step step : steps) {
            run(step.task());
        }
    }

    @Test
    void liveChangeTakesEffectAndUnsetReturnsToTheFile() throws Exception {
        run(set("backup-retention=5").steps());
        assertEquals(5, servers.get("b").retention);
        assertEquals(5, start("b").retention);
        assertEquals(List.of(), set("backup-retention=5").steps());

        Plan unset = submit(SettingsChange.unsetting(List.of("backup-retention")));
        run(unset.steps());

        assertEquals(
                List.of("backup-retention is 5 (cluster setting), and becomes 3 (server.yaml)."),
                unset.notes());
        assertEquals(3, servers.get("b").retention);
    }

    @Test
    void liveChangeIsUndoneAlsoAfterARestart() throws Exception {
        List<Step> steps = set("backup-retention=5").steps();
        run(steps.subList(0, 3));
        assertEquals(5, start("a").retention);
        assertEquals(3, start("b").retention);

        run(steps.get(2).undo().orElseThrow());

        assertEquals(3, servers.get("a").retention);
        assertEquals(3, start("a").retention);
    }

    @Test
    void valueThatAllServersRunWithNeedsNoRestart() throws Exception {
        assertTrue(
                set("lease-duration=9s").steps().stream()
                        .anyMatch(step -> step.task().stopsServer()));

        run(set("lease-duration=8000ms").steps());

        assertEquals(
                "cluster setting",
                servers.get("b").follower.report().values().get("lease-duration").source());
    }

    @Test
    void keyOnACommandLineIsRejected() throws Exception {
        start("b", "--backup-retention=4");

        var e = assertThrows(RejectedException.class, () -> set("backup-retention=5"));

        assertTrue(e.getMessage().startsWith("b has --backup-retention"), e::getMessage);
    }

    @Test
    void contentOfAFileIsNeitherInThePlanNorInTheStore() throws Exception {
        Plan plan =
                set("token-file=" + Files.writeString(directory.resolve("t.csv"), "s3cret,ann,1"));
        run(plan.steps());

        var stored =
                (RangeOutcome.Found)
                        store.range(
                                RangeRequest.of(KeyRange.prefix(Bytes.utf8("/trireme/settings/"))));
        assertEquals(1, stored.entries().size());
        assertFalse(
                (plan
                                + new String(
                                        stored.entries().getFirst().value().array(),
                                        StandardCharsets.UTF_8))
                        .contains("s3cret"));
        assertEquals(
                "s3cret,ann,1",
                Files.readString(
                        servers.get("b").source.load().config().tokenFile().orElseThrow()));
    }

    @Test
    void newServerTakesTheStoresSettingsBeforeItServes() throws Exception {
        run(set("backup-retention=5").steps());

        assertThrows(SettingsAdoptedException.class, start("c").follower::adoptAtStart);

        start("c").follower.adoptAtStart();
        assertEquals(5, servers.get("c").retention);
    }

    @Test
    void serverThatMissedAChangeAppliesWhatItCanAndReportsTheRest() throws Exception {
        List<Step> steps = set("backup-retention=5", "lease-duration=9s").steps();
        run(steps.subList(0, 2));
        run(steps.get(4).task());

        var _ = servers.get("b").follower.step();

        assertEquals(5, servers.get("b").retention);
        assertEquals(
                "it needs a restart for lease-duration",
                servers.get("b").follower.report().problem());
        assertEquals("", start("b").follower.report().problem());
    }

    private void changeTwiceAndReplayOnlyTheFirst() throws Exception {
        for (String value : List.of("9s", "10s")) {
            Revision before = store.currentRevision();
            replayedTo = Optional.empty();
            run(set("lease-duration=" + value).steps().get(4).task());
            replayedTo = Optional.of(before);
        }
    }

    @Test
    void serverThatReplaysItsLogAdoptsTheNewestSettings() throws Exception {
        changeTwiceAndReplayOnlyTheFirst();

        var _ = start("c").follower.step();

        assertEquals("10s", start("c").follower.report().values().get("lease-duration").text());
    }

    @Test
    void serverThatStartedWithOlderSettingsFromItsStoreOpensAgain() throws Exception {
        changeTwiceAndReplayOnlyTheFirst();
        assertThrows(SettingsAdoptedException.class, start("c").follower::adoptAtStart);
        var reopened = new CountDownLatch(1);

        try (SettingsFollower follower = start("c").follower) {
            follower.adoptAtStart();
            follower.start(() -> false, _ -> reopened.countDown());
            assertTrue(reopened.await(20, TimeUnit.SECONDS));
        }

        start("c").follower.adoptAtStart();
        assertEquals("10s", start("c").follower.report().values().get("lease-duration").text());
    }

    @Test
    void planWarnsOfResetsOnlyWhenTheNodeFenceIsTurnedOn() throws Exception {
        assertTrue(set("node-fence=watchdog").notes().getLast().contains("resets its machine"));
        assertEquals(1, set("node-fence=off").notes().size());
    }

    @Test
    void podNetworkChangesToVxlanButNotToWireGuard() throws Exception {
        assertFalse(set("pod-network=vxlan").steps().isEmpty());
        String refusal =
                assertThrows(ConfigException.class, () -> set("pod-network=wireguard"))
                        .getMessage();
        assertTrue(
                refusal.startsWith(
                        "pod-network cannot change from routes to wireguard: running pods"),
                refusal);
    }

    @Test
    void keyThatAnOlderServerWouldIgnoreIsRejected() throws Exception {
        var change = SettingsChange.setting(List.of("enable-admission-plugins=AlwaysPullImages"));
        var mixed = reports();
        mixed.put("b", Optional.of(new SettingsReport(new TreeMap<>(), "")));
        var operation =
                new SettingsOperation(
                        servers.get("a").follower, () -> mixed, InstantSource.system());

        var e =
                assertThrows(
                        RejectedException.class,
                        () -> operation.plan(change.parameters(), OperationSimulation.cluster()));

        assertTrue(e.getMessage().startsWith("b runs a release that would ignore"), e::getMessage);
        assertFalse(submit(change).steps().isEmpty());
    }
}
