package io.trireme.store.ratis;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.util.stream.Collectors.joining;

import io.trireme.store.ratis.config.StoreTls;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Three real processes: a leader that is stopped must not answer from the past; killed, be missed.
 */
@Timeout(600)
class StoppedLeaderIT {
    /** A test leaves all three running. */
    private static final Map<String, Member> members = new TreeMap<>();

    private static final Map<String, StoreTls> certificates = new TreeMap<>();
    private static final List<String> peers = new ArrayList<>();

    @TempDir private static Path folder;

    private record Member(Process process, BufferedReader answers, PrintStream commands) {
        String ask(String command) {
            commands.println(command);
            return answer();
        }

        String answer() {
            try {
                return String.valueOf(answers.readLine());
            } catch (IOException e) {
                return "failed " + e;
            }
        }

        /**
         * {@code kill} returns before the threads have stopped, and they can still serve a read.
         */
        void pause() {
            signal("STOP");
            await().pollInterval(Duration.ofMillis(10))
                    .atMost(Duration.ofSeconds(30))
                    .ignoreExceptionsInstanceOf(IOException.class) // A thread has just ended.
                    .until(this::allThreadsAreStopped);
        }

        private boolean allThreadsAreStopped() throws IOException {
            try (var threads =
                    Files.newDirectoryStream(Path.of("/proc/" + process.pid(), "task"))) {
                for (Path thread : threads) {
                    if (!Files.readString(thread.resolve("status")).contains("State:\tT")) {
                        return false;
                    }
                }
            }
            return true;
        }

        void signal(String name) {
            try {
                assertEquals(
                        0,
                        new ProcessBuilder("kill", "-" + name, "" + process.pid())
                                .start()
                                .waitFor());
            } catch (IOException | InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    @BeforeAll
    static void start() throws IOException {
        var authority = new TestAuthority(folder.resolve("pki"), "test");
        for (int port : TestGroup.freePorts(3)) {
            peers.add("n" + (peers.size() + 1) + "=" + port);
        }
        for (String peer : peers) {
            String id = peer.substring(0, 2);
            certificates.put(id, authority.issue(id));
            members.put(id, start(id));
        }
        members.values().forEach(member -> assertEquals("open", member.answer()));
        // Processes that start together on a busy machine may need more than one election.
        members.values()
                .forEach(member ->
                        await().atMost(Duration.ofSeconds(60))
                                .until(() -> member.ask("put start"), StoppedLeaderIT::isOk));
    }

    private static Member start(String id) throws IOException {
        StoreTls tls = certificates.get(id);
        List<String> command =
                new ArrayList<>(
                        List.of(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "--enable-native-access=ALL-UNNAMED",
                                "--sun-misc-unsafe-memory-access=allow",
                                "-Xmx128m",
                                // They live for a minute, and many start.
                                "-XX:+UseSerialGC",
                                "-XX:TieredStopAtLevel=1",
                                "-cp",
                                System.getProperty("java.class.path"),
                                MemberProcess.class.getName(),
                                id,
                                folder.resolve(id).toString(),
                                tls.authority().toString(),
                                tls.certificate().toString(),
                                tls.key().toString()));
        command.addAll(peers);
        Process process =
                new ProcessBuilder(command)
                        .redirectError(folder.resolve(id + ".err").toFile())
                        .start();
        return new Member(
                process,
                process.inputReader(StandardCharsets.UTF_8),
                new PrintStream(process.getOutputStream(), true, StandardCharsets.UTF_8));
    }

    @AfterAll
    static void stop() throws InterruptedException {
        for (Member member : members.values()) {
            member.process().destroyForcibly();
            assertTrue(member.process().waitFor(60, TimeUnit.SECONDS));
        }
    }

    @Test
    void aLeaderThatWasStoppedNeverReadsWhatWasOverwrittenMeanwhile() {
        for (int round = 0; round < 2; round++) {
            String leader = awaitLeader(members.keySet().stream().toList());
            Member stopped = members.get(leader);
            stopped.pause();
            // The command waits in the pipe and is the first thing that it does afterwards.
            stopped.commands().println("get");
            List<String> others =
                    members.keySet().stream().filter(id -> !id.equals(leader)).toList();
            String value = "round" + round;
            await().atMost(Duration.ofSeconds(30))
                    .until(
                            () -> members.get(others.getFirst()).ask("put " + value),
                            StoppedLeaderIT::isOk);
            stopped.signal("CONT");
            String first = stopped.answer();
            assertTrue(first.equals("ok " + value) || first.startsWith("failed"), first);
            assertEquals("ok " + value, stopped.ask("get"));
        }
    }

    /** As when a host stalls, or all members collect the garbage of the same large write. */
    @Test
    void aPauseOfAllMembersDoesNotDeposeTheLeader() throws Exception {
        Member leader = members.get(awaitLeader(members.keySet().stream().toList()));
        assertTrue(isOk(leader.ask("put before")));
        String term = leader.ask("term");

        String pids =
                members.values().stream()
                        .map(member -> "" + member.process().pid())
                        .collect(joining(" "));
        var pause =
                new ProcessBuilder(
                        "sh", "-c", "kill -STOP %s; sleep 3.5; kill -CONT %<s".formatted(pids));
        assertEquals(0, pause.start().waitFor());

        await().during(Duration.ofSeconds(1))
                .atMost(Duration.ofSeconds(30))
                .until(() -> isOk(leader.ask("put after")));
        assertEquals(term, leader.ask("term"));
    }

    /** {@code benchmarks/run outage} measures how long writes pause. */
    @Test
    void afterAKillOfTheLeaderWritesGoOnAndNothingAcknowledgedIsLost() throws Exception {

        for (int kill = 0; kill < 3; kill++) {
            String leader = awaitLeader(members.keySet().stream().toList());
            String value = "acknowledged" + kill;
            assertTrue(isOk(members.get(leader).ask("put " + value)));
            members.get(leader).signal("KILL");

            List<String> others =
                    members.keySet().stream().filter(id -> !id.equals(leader)).toList();
            // One that was on its way to the dead leader may end without an answer.
            Member writer = members.get(others.get(kill % 2));
            assertEquals(
                    "ok " + value,
                    await().atMost(Duration.ofSeconds(60))
                            .until(() -> writer.ask("get"), StoppedLeaderIT::isOk));
            String after = "put after" + kill;
            await().pollInterval(Duration.ofMillis(10))
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> writer.ask(after), StoppedLeaderIT::isOk);

            assertEquals("ok after" + kill, members.get(others.getFirst()).ask("get"));
            assertNotEquals(leader, awaitLeader(others));
            assertTrue(members.get(leader).process().waitFor(60, TimeUnit.SECONDS));
            members.put(leader, start(leader));
            assertEquals("open", members.get(leader).answer());
            // The new leader tries again to reach a member that was away only after a while.
            Member again = members.get(leader);
            String expected = "ok after" + kill;
            await().atMost(Duration.ofSeconds(60)).until(() -> again.ask("get"), expected::equals);
        }
    }

    private static boolean isOk(String answer) {
        return answer.startsWith("ok");
    }

    private String awaitLeader(List<String> ids) {
        return await().atMost(Duration.ofSeconds(30))
                .until(
                        () -> {
                            var known =
                                    ids.stream()
                                            .map(id -> members.get(id).ask("leader").substring(3))
                                            .distinct()
                                            .toList();
                            return known.size() == 1 ? known.getFirst() : "";
                        },
                        ids::contains);
    }
}
