package io.trireme.node.kubelet.volumecopy;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.node.kubelet.cgroup.PodCgroups;
import io.trireme.node.kubelet.cgroup.PodPauses;
import io.trireme.node.kubelet.eviction.EvictionConfig;
import io.trireme.node.linux.Commands;
import io.trireme.node.task.Deadline;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/** Staged copies of a directory that a process in a pod's cgroup writes to. */
@Tag("root")
final class StagingIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    /** At every instant, the first counter equals the last or is ahead by one. */
    private static final String COUNTERS =
            """
            import mmap, os, sys
            os.chdir(sys.argv[1])
            maps = [mmap.mmap(os.open(name, os.O_RDWR), 8) for name in ("a", "z")]
            count = 0
            while True:
                count += 1
                for one in maps:
                    one[:8] = count.to_bytes(8, "big")
            """;

    @TempDir private Path root;
    private final String uid = UUID.randomUUID().toString();
    private final List<Process> processes = new ArrayList<>();
    private Path volume;
    private Path copy;
    private Path cgroup;
    private Path mount;
    private PodPauses pauses;

    /** The pods' hierarchy is a cgroup of the test's own, behind a link. */
    @BeforeEach
    void createVolumeAndCgroup() throws IOException {
        volume = Files.createDirectory(root.resolve("volume"));
        copy = Files.createDirectory(root.resolve("work")).resolve("data");
        boolean unified = Files.exists(PodCgroups.MOUNT.resolve("cgroup.controllers"));
        Path own = PodCgroups.MOUNT.resolve((unified ? "" : "freezer/") + "trireme-test-" + uid);
        cgroup = Files.createDirectories(own.resolve("kubepods/pod" + uid));
        Files.createSymbolicLink(root.resolve("freezer"), own);
        mount = unified ? own : root;
        pauses = new PodPauses(mount);
    }

    @AfterEach
    void removeCgroup() throws Exception {
        pauses.resume(List.of(uid));
        for (Process process : processes) {
            process.destroyForcibly().waitFor();
        }
        for (Path directory : List.of(cgroup, cgroup.getParent(), cgroup.getParent().getParent())) {
            await().atMost(LIMIT).ignoreExceptions().until(() -> Files.deleteIfExists(directory));
        }
    }

    private void startCounters() throws Exception {
        shell("head -c 8 /dev/zero | tee a >z; head -c 30000000 /dev/zero >m");
        Process process = new ProcessBuilder("python3", "-c", COUNTERS, volume.toString()).start();
        processes.add(process);
        Files.writeString(cgroup.resolve("cgroup.procs"), Long.toString(process.pid()));
        awaitProgress();
    }

    private void awaitProgress() throws IOException {
        long before = counter(volume, "z");
        await().atMost(LIMIT).until(() -> counter(volume, "z") > before);
    }

    private static long counter(Path directory, String name) throws IOException {
        return ByteBuffer.wrap(Files.readAllBytes(directory.resolve(name))).getLong();
    }

    private String shell(String script) throws InterruptedException {
        return new Commands().run("sh", "-ec", "cd \"$0\"; " + script, volume.toString());
    }

    /** The script runs as the hook, after the first round. */
    private void stage(String script, String evictionHard) throws Exception {
        var eviction =
                EvictionConfig.parse(
                        new EvictionConfig.Flags(evictionHard, "", "", ""),
                        Duration.ZERO,
                        Duration.ZERO);
        new Staging(pauses, new DiskReserve(root, eviction), LIMIT)
                .copy(
                        List.of(new StagedCopy(volume, copy)),
                        copy.getParent(),
                        new Staging.Writers() {
                            @Override
                            public Set<String> podUids() {
                                return Set.of(uid);
                            }

                            @Override
                            public Deadline betweenHooks(Supervised.Work<Deadline> round)
                                    throws IOException, InterruptedException {
                                shell(script);
                                return round.run();
                            }
                        });
    }

    private static String describe(Path directory) throws InterruptedException {
        return new Commands()
                .run(
                        "sh",
                        "-ec",
                        "cd \"$0\"; find . -printf '%p %y %m %U %n %l %T@\\n' | sort; find . -type f -exec md5sum {} + | sort",
                        directory.toString());
    }

    @Test
    void copyShowsOneInstantOfWritesThroughMemory() throws Exception {
        startCounters();

        stage(":", "");

        long ahead = counter(copy, "a") - counter(copy, "z");
        assertTrue(ahead == 0 || ahead == 1, "ahead by " + ahead);
        awaitProgress();
    }

    @Test
    void lastRoundFindsEveryKindOfChangeAndKeepsTheRest() throws Exception {
        shell(
                """
                mkdir -p old/sub new/sub becomes-file; echo 1 >old/sub/f; echo 2 >new/sub/f; echo 3 >becomes-file/f
                for name in same rewritten removed linked becomes-directory "$(printf 'x\\377')"; do echo 4 >"$name"; done
                ln -s same link; find . -type f -exec touch -d 2020-01-01 {} +
                """);
        Instant written = Instant.now();
        await().atMost(LIMIT).until(() -> Instant.now().isAfter(written.plusSeconds(3)));

        stage(
                """
                ln ../work/data/same ../first-round
                mv old swap; mv new old; mv swap new
                echo 5 >rewritten; touch -d 2020-01-01 rewritten
                rm -r removed becomes-file becomes-directory link x*; echo 6 >becomes-file; mkdir becomes-directory
                ln linked linked-too; ln -s /etc link; chmod 700 .
                """,
                "");

        assertEquals(
                describe(volume), describe(copy).replaceAll("(\\./same f \\d+ \\d+) 2", "$1 1"));
        assertTrue(Files.isSameFile(root.resolve("first-round"), copy.resolve("same")));
    }

    @Test
    void writerThatIsNotPausedFailsTheCopy() throws Exception {
        shell("head -c 30000000 /dev/zero >large");
        String loop = "while :; do echo >>\"$0\"/log; done";
        processes.add(new ProcessBuilder("sh", "-c", loop, volume.toString()).start());
        await().atMost(LIMIT).until(() -> Files.exists(volume.resolve("log")));

        var failure = assertThrows(IOException.class, () -> stage("touch large", ""));

        assertTrue(failure.getMessage().contains("not consistent"), failure::toString);
    }

    @Test
    void copyLeavesTheSpaceThatEvictionNeeds() throws Exception {
        var failure = assertThrows(IOException.class, () -> stage(":", "imagefs.available<99.9%"));

        assertTrue(failure.getMessage().contains("no room"), failure::toString);
        assertFalse(Files.exists(copy));
    }

    @Test
    void pauseEndsByItselfAtItsLimit() throws Exception {
        startCounters();
        var began = Deadline.now();

        try (var pause = pauses.pause(List.of(uid), Duration.ofSeconds(3))) {
            awaitProgress();

            assertThrows(IOException.class, pause::end);
        }
        assertTrue(began.elapsed().toSeconds() >= 3);
        assertTrue(pauses.wasPaused(uid, began));
        assertFalse(pauses.wasPaused(uid, Deadline.now()));
    }

    @Test
    void pauseEndsWhenItsProcessIsKilled() throws Exception {
        startCounters();
        String java = ProcessHandle.current().info().command().orElseThrow();
        var command =
                List.of(
                        java,
                        "-cp",
                        System.getProperty("java.class.path"),
                        Pauser.class.getName(),
                        mount.toString(),
                        uid);
        Process agent = new ProcessBuilder(command).start();
        processes.add(agent);
        assertEquals("paused", agent.inputReader().readLine());
        assertEquals(counter(volume, "z"), counter(volume, "z"));

        agent.destroyForcibly();

        awaitProgress();
    }

    /** An agent that pauses a pod for an hour. */
    static final class Pauser {
        private Pauser() {}

        static void main(String[] arguments) throws Exception {
            try (var _ =
                    new PodPauses(Path.of(arguments[0]))
                            .pause(List.of(arguments[1]), Duration.ofHours(1))) {
                System.out.println("paused");
                Thread.currentThread().join();
            }
        }
    }
}
