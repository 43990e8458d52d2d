package io.trireme.election;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.Fence;
import io.trireme.client.events.EventRecorder;
import io.trireme.client.testing.FakeApiServer;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

class LeaderElectorTest {
    private final FakeApiServer server = new FakeApiServer(InstantSource.system());
    private final ApiClient client = new ApiClient(server);
    private final MetricRegistry metrics = new MetricRegistry();
    private final List<AutoCloseable> open = new CopyOnWriteArrayList<>();

    @AfterEach
    void close() throws Exception {
        server.clearInterceptors();
        for (var one : open) {
            one.close();
        }
    }

    @Test
    void firstCandidateLeadsAndSaysSo() {
        var first = candidate("s1", 1);

        await().until(() -> first.elector.leadership().leading());

        var leadership = first.elector.leadership();
        assertEquals("s1", leadership.holder());
        assertTrue(leadership.since().isPresent());
        assertEquals(1, measured("leader_election_master_status"));
        assertEquals(0, measured("leader_election_lease_transitions"));
        assertTrue((double) measured("leader_election_lease_age_seconds") < 60);
    }

    @Test
    void termsAreToldOnTheLeaseAsClientGoDoes() throws Exception {
        var told = new CopyOnWriteArrayList<String>();
        var elector =
                LeaderElector.open(
                        ElectionConfig.of("kube-system", "test", "s1"),
                        client,
                        InstantSource.system(),
                        new Random(1),
                        metrics,
                        new Candidate(),
                        new Told(told));
        open.add(elector);
        await().until(() -> told.size() == 1);
        var lease = server.stored(Lease.class).getFirst();

        elector.close();

        String about = "LeaderElection Lease/test " + lease.getMetadata().getUid() + " ";
        String holder = lease.getSpec().getHolderIdentity();
        assertEquals(
                List.of(about + holder + " became leader", about + holder + " stopped leading"),
                told);
    }

    private record Told(List<String> lines) implements EventRecorder {
        @Override
        public void normal(HasMetadata about, String reason, String message) {
            var metadata = about.getMetadata();
            lines.add(
                    "%s %s/%s %s %s"
                            .formatted(
                                    reason,
                                    about.getKind(),
                                    metadata.getName(),
                                    metadata.getUid(),
                                    message));
        }

        @Override
        public void warning(HasMetadata about, String reason, String message) {
            throw new AssertionError(message);
        }
    }

    private Object measured(String name) {
        return metrics.gauge(name + "{name=\"test\"}", null).getValue();
    }

    @Test
    void standbyHearsOfALeaseThatIsGivenBackBeforeItWouldLook() throws Exception {
        var first = candidate("s1", 1);
        await().until(() -> first.fences.size() == 1);
        var second = candidate("s2", 2);
        await().until(() -> second.elector.leadership().holder().equals("s1"));
        server.intercept(LeaderElectorTest::refuseLooks);

        first.elector.close();

        await().until(() -> second.fences.size() == 1);
    }

    /** Reads of the Lease are looks; its watch is a read of the collection. */
    private static void refuseLooks(ApiCall call) {
        if (call.method().equals("GET") && call.pathAndQuery().contains("/leases/test")) {
            throw ApiUnreachableException.withoutEffect("no look now", null);
        }
    }

    @Test
    void leaseOfAHolderThatIsKnownToHaveEndedIsNotWaitedOut() {
        var end = new CountDownLatch(1);
        // A leader that died: its lease stays as it is.
        var dead =
                new ElectionConfig(
                        "kube-system",
                        "test",
                        "dead",
                        Duration.ofHours(1),
                        Duration.ofSeconds(2),
                        Duration.ofSeconds(1),
                        Rivals.UNKNOWN);
        server.add(LeaseRecords.first(dead, "dead_1", Instant.EPOCH));
        var second = candidate("s2", 2, new EndOf("dead", end));
        await().until(() -> second.elector.leadership().holder().equals("dead"));
        assertTrue(second.fences.isEmpty());

        end.countDown();

        await().until(() -> second.fences.size() == 1);
    }

    private record EndOf(String name, CountDownLatch end) implements Rivals {
        @Override
        public Duration holdBack(String lastHolder) {
            return Duration.ZERO;
        }

        @Override
        public void awaitEnd(String holder) throws InterruptedException {
            assertEquals(name, holder);
            end.await();
        }
    }

    @Test
    void closedLeaderHandsOverWithoutWaitingForTheLease() throws Exception {
        var longer = Duration.ofMinutes(2);
        var first = candidate("s1", 1, Rivals.UNKNOWN, longer);
        await().until(() -> first.fences.size() == 1);
        var second = candidate("s2", 2, Rivals.UNKNOWN, longer);
        await().until(() -> second.elector.leadership().holder().equals("s1"));

        first.elector.close();

        await().until(() -> second.fences.size() == 1);
        assertEquals(1, first.stops.size());
        assertEquals(1, second.elector.leadership().transitions());
    }

    @Test
    void candidateWhoseWorkNeverStartsLeavesTheLeaseToOthers() {
        var longer = Duration.ofMinutes(2);
        var failing =
                new Candidate() {
                    @Override
                    public void started(Fence fence) {
                        super.started(fence);
                        throw new IllegalStateException("on purpose");
                    }
                };
        stand(failing, "s1", 1, Rivals.UNKNOWN, longer);
        await().until(() -> failing.stops.size() == 1);

        var second = candidate("s2", 2, Rivals.UNKNOWN, longer);

        await().until(() -> second.fences.size() == 1);
    }

    @Test
    void listenerMayCloseTheElector() {
        var only =
                new Candidate() {
                    @Override
                    public void stopped() {
                        super.stopped();
                        elector.close();
                    }
                };
        stand(only, "s1", 1, Rivals.UNKNOWN, Duration.ofMinutes(2));
        await().until(() -> only.fences.size() == 1);

        only.elector.resign();

        await().until(() -> holder().isEmpty());
        only.elector.close();
        assertEquals(1, only.fences.size());
    }

    @Test
    void closeGivesTheLeaseBackAlsoWhenInterrupted() {
        var only = candidate("s1", 1);
        await().until(() -> only.fences.size() == 1);

        Thread.currentThread().interrupt();
        only.elector.close();

        assertTrue(Thread.interrupted(), "the caller is still told");
        assertEquals("", holder());
    }

    private String holder() {
        return LeaseRecords.holder(server.stored(Lease.class).getFirst());
    }

    @Test
    void processEndsThoughItsLeaderExitsAndAShutdownHookClosesTheElector(@TempDir Path folder)
            throws Exception {
        var output = folder.resolve("output").toFile();
        var process =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-XX:TieredStopAtLevel=1",
                                "-cp",
                                System.getProperty("java.class.path"),
                                ExitingLeader.class.getName())
                        .redirectErrorStream(true)
                        .redirectOutput(output)
                        .start();
        try {
            assertTrue(process.waitFor(60, TimeUnit.SECONDS), "it hangs");
            assertEquals(
                    ExitingLeader.CODE, process.exitValue(), Files.readString(output.toPath()));
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void lateWriteOfADeposedLeaderIsRefused() throws Exception {
        var first = candidate("s1", 1);
        await().until(() -> first.fences.size() == 1);
        first.elector.close();
        var second = candidate("s2", 2);
        await().until(() -> second.fences.size() == 1);

        var late = client.withFence(first.fences.getFirst()).resource(ConfigMap.class);
        var refused = assertThrows(ApiClientException.class, () -> late.create(map("a")));
        client.withFence(second.fences.getFirst()).resource(ConfigMap.class).create(map("b"));

        assertTrue(refused.isConflict());
        assertEquals(1, server.stored(ConfigMap.class).size());
    }

    @Test
    void leaderCutOffFromTheServerStopsAndLeadsAgainInANewTerm() {
        var first = candidate("s1", 1);
        await().until(() -> first.fences.size() == 1);

        server.intercept(_ -> {
            throw ApiUnreachableException.outcomeUnknown("cut off", new IOException());
        });
        await().until(() -> first.stops.size() == 1);
        assertFalse(first.elector.leadership().leading());
        server.clearInterceptors();

        await().until(() -> first.fences.size() == 2);
        assertFalse(first.fences.get(0).equals(first.fences.get(1)), "a new term, a new token");
    }

    @Test
    void errorWhileLeadingEndsTheTermAndTheCandidateGoesOn() {
        var first = candidate("s1", 1);
        await().until(() -> first.fences.size() == 1);

        server.intercept(_ -> {
            throw new StackOverflowError("on purpose");
        });
        await().until(() -> first.stops.size() == 1);
        assertFalse(first.elector.leadership().leading());
        server.clearInterceptors();

        await().until(() -> first.fences.size() == 2);
    }

    @Test
    void callThatHangsDoesNotHoldUpTheEndOfATerm() {
        var first = candidate("s1", 1);
        await().until(() -> first.fences.size() == 1);

        server.intercept(_ -> {
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        });

        await().until(() -> first.stops.size() == 1);
    }

    @Test
    void leaseHasTheFormThatOthersRead() {
        var first = candidate("s1", 1);
        await().until(() -> first.fences.size() == 1);

        var spec = server.stored(Lease.class).getFirst().getSpec();

        assertTrue(spec.getHolderIdentity().startsWith("s1_"));
        assertEquals(2, spec.getLeaseDurationSeconds());
        assertEquals(0, spec.getLeaseTransitions());
    }

    private Candidate candidate(String name, long seed) {
        return candidate(name, seed, Rivals.UNKNOWN);
    }

    private Candidate candidate(String name, long seed, Rivals rivals) {
        return candidate(name, seed, rivals, Duration.ofSeconds(2));
    }

    private Candidate candidate(String name, long seed, Rivals rivals, Duration lease) {
        var candidate = new Candidate();
        stand(candidate, name, seed, rivals, lease);
        return candidate;
    }

    private void stand(Candidate candidate, String name, long seed, Rivals rivals, Duration lease) {
        candidate.elector =
                LeaderElector.open(
                        new ElectionConfig(
                                "kube-system",
                                "test",
                                name,
                                lease,
                                Duration.ofMillis(1200),
                                Duration.ofMillis(300),
                                rivals),
                        client,
                        InstantSource.system(),
                        new Random(seed),
                        metrics,
                        candidate);
        open.add(candidate.elector);
    }

    private static ConfigMap map(String name) {
        return new ConfigMapBuilder()
                .withNewMetadata()
                .withNamespace("default")
                .withName(name)
                .endMetadata()
                .build();
    }

    private static class Candidate implements LeadershipListener {
        final List<Fence> fences = new CopyOnWriteArrayList<>();
        final List<Optional<Fence>> stops = new CopyOnWriteArrayList<>();
        LeaderElector elector;

        @Override
        public void started(Fence fence) {
            fences.add(fence);
        }

        @Override
        public void stopped() {
            stops.add(Optional.of(fences.getLast()));
        }
    }
}
