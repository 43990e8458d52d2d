package io.trireme.node.kubelet.cgroup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.node.task.Deadline;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Pauses pods with the cgroup freezer, and remembers when. Any thread may call it. */
public final class PodPauses {
    /**
     * A process of its own holds the pause, so that it ends when the agent dies or hangs. It
     * succeeds only if the agent ended the pause in time.
     */
    private static final String HOLDER =
            """
            trap '' TERM HUP INT PIPE
            for file in "${@:4}"; do echo "$1" >"$file"; done
            echo
            read -rt "$3"
            status=$?
            for file in "${@:4}"; do echo "$2" >"$file"; done
            exit $status
            """;

    /** Longer than any probe that a pause can have failed. */
    private static final Duration MEMORY = Duration.ofHours(1);

    private final Path hierarchy;
    private final Freezer freezer;

    /** By pod uid, when its last pause ended, or will at the latest. */
    private final Map<String, Deadline> ends = new ConcurrentHashMap<>();

    /** The files and words of a version of cgroups. */
    private record Freezer(
            String control, String freeze, String thaw, String state, String frozen) {}

    /**
     * @param mount usually {@code /sys/fs/cgroup}
     */
    public PodPauses(Path mount) {
        boolean unified = new CgroupFileSystem(mount).isUnified();
        this.hierarchy = unified ? mount : mount.resolve("freezer");
        this.freezer =
                unified
                        ? new Freezer("cgroup.freeze", "1", "0", "cgroup.events", "frozen 1")
                        : new Freezer(
                                "freezer.state", "FROZEN", "THAWED", "freezer.state", "FROZEN");
    }

    /** Whether a pod is paused, or was at some time since a moment. */
    public boolean wasPaused(String podUid, Deadline since) {
        Deadline end = ends.get(podUid);
        return end != null && end.nanos() - since.nanos() >= 0;
    }

    /** Returns once no process of the pods runs or is in a system call that can finish. */
    public Pause pause(Collection<String> podUids, Duration limit)
            throws IOException, InterruptedException {
        if (!Files.isDirectory(hierarchy)) {
            throw new IOException("pods cannot be paused, because " + hierarchy + " is missing");
        }
        List<Path> cgroups = cgroupsOf(podUids);
        var command =
                new ArrayList<>(List.of("setsid", "bash", "-c", HOLDER, "pause", freezer.freeze()));
        command.addAll(List.of(freezer.thaw(), Double.toString(limit.toMillis() / 1e3)));
        cgroups.forEach(cgroup -> command.add(cgroup.resolve(freezer.control()).toString()));
        ends.values().removeIf(end -> end.elapsed().compareTo(MEMORY) > 0);
        podUids.forEach(uid -> ends.put(uid, Deadline.in(limit.multipliedBy(2))));
        var holder = new ProcessBuilder(command).redirectError(Redirect.DISCARD).start();
        var pause = new Pause(List.copyOf(podUids), holder, limit);
        try {
            var _ = holder.getInputStream().read();
            for (Path cgroup : cgroups) {
                while (!isFrozen(cgroup)) {
                    pause.requireHeld();
                    Thread.sleep(2);
                }
            }
            return pause;
        } catch (IOException | InterruptedException e) {
            pause.close();
            throw e;
        }
    }

    /** Ends the pauses whose holder was killed together with an earlier agent. */
    public void resume(Collection<String> podUids) throws IOException {
        for (Path cgroup : cgroupsOf(podUids)) {
            try {
                Files.writeString(
                        cgroup.resolve(freezer.control()),
                        freezer.thaw(),
                        StandardOpenOption.WRITE);
            } catch (NoSuchFileException _) {
                // The pod has ended.
            }
        }
    }

    private List<Path> cgroupsOf(Collection<String> podUids) {
        return podUids.stream()
                .flatMap(uid -> CgroupPaths.ofPodInAnyClass(uid).stream())
                .map(hierarchy::resolve)
                .filter(Files::isDirectory)
                .toList();
    }

    private boolean isFrozen(Path cgroup) throws IOException {
        try {
            return Files.readAllLines(cgroup.resolve(freezer.state())).contains(freezer.frozen());
        } catch (NoSuchFileException _) {
            // The pod has ended.
            return true;
        }
    }

    /** One pause. Closing it lets the pods run. */
    public final class Pause implements AutoCloseable {
        private final List<String> podUids;
        private final Process holder;
        private final Duration limit;

        private Pause(List<String> podUids, Process holder, Duration limit) {
            this.podUids = podUids;
            this.holder = holder;
            this.limit = limit;
        }

        /** Fails once the limit has ended the pause. */
        public void requireHeld() throws IOException {
            if (!holder.isAlive()) {
                throw overLimit();
            }
        }

        /** Lets the pods run, and fails unless they were paused until now. */
        public void end() throws IOException, InterruptedException {
            requireHeld();
            holder.outputWriter(UTF_8).append('\n').flush();
            if (holder.waitFor() != 0) {
                throw overLimit();
            }
        }

        private IOException overLimit() {
            return new IOException(
                    "the last changes could not be copied within a pause of %d s"
                            .formatted(limit.toSeconds()));
        }

        @Override
        public void close() throws IOException {
            try {
                holder.getOutputStream().close();
            } finally {
                holder.onExit().join();
                resume(podUids);
                podUids.forEach(uid -> ends.put(uid, Deadline.now()));
            }
        }
    }
}
