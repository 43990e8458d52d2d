package io.trireme.node.kubelet.fence;

import io.trireme.common.io.Durable;
import io.trireme.node.kubelet.cgroup.CgroupPaths;
import io.trireme.node.task.Deadline;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The process of {@code enforcer.sh}, and the files through which the agent controls it. An
 * enforcer outlives an upgrade of the agent, so their formats must not change. For one thread,
 * except {@link #findProblem} and the methods that only use cgroups.
 */
public final class Enforcer {
    /** In memory, so that no disk delays it and no deadline survives a reboot. */
    public static final Path RUN_DIRECTORY = Path.of("/run/trireme-fence");

    private static final Logger log = LoggerFactory.getLogger(Enforcer.class);
    private static final String SCRIPT = "enforcer.sh";
    private static final Pattern HEARTBEAT = Pattern.compile("([0-9]+) ([0-9]+) (.*)\n");
    private static final Pattern DEADLINE = Pattern.compile("([0-9]+) (\\S+) \\S+");
    private static final Duration SILENCE_MAX = Duration.ofSeconds(2);

    private record Heartbeat(long pid, long millis, String problem) {}

    private final Path directory;
    private final Path cgroupMount;
    private final Optional<Watchdog> watchdog;
    private final GuardFiles guards;

    /** By pod uid, the time since which the file has had the pod. */
    private final Map<String, Long> publishedMillis = new TreeMap<>();

    private Optional<Map<String, Long>> published = Optional.empty();
    private Optional<Process> child = Optional.empty();
    private Deadline startGrace = Deadline.now();
    private volatile Optional<String> problem = Optional.empty();

    public Enforcer(Path directory, Path cgroupMount, Optional<Watchdog> watchdog) {
        this.directory = directory;
        this.cgroupMount = cgroupMount;
        this.watchdog = watchdog;
        this.guards = new GuardFiles(directory);
    }

    GuardFiles guards() {
        return guards;
    }

    Path diskFile(String uid) {
        return directory.resolve("disks").resolve(uid);
    }

    Duration watchdogTimeout() {
        return watchdog.map(Watchdog::timeout).orElse(Duration.ZERO);
    }

    /** The reason why the enforcer cannot do all of its work. */
    Optional<String> findProblem() {
        return problem;
    }

    /** The deadlines that an earlier agent left since the machine booted, by pod uid. */
    Map<String, Long> readDeadlines() throws IOException {
        var deadlines = new TreeMap<String, Long>();
        for (String line : read("deadlines").lines().skip(1).toList()) {
            Matcher fields = DEADLINE.matcher(line);
            if (fields.matches()) {
                deadlines.put(fields.group(2), Long.parseLong(fields.group(1)));
            }
        }
        // The running enforcer has these already.
        deadlines.keySet().forEach(uid -> publishedMillis.put(uid, 0L));
        return deadlines;
    }

    /**
     * Whether an enforcer has pods, or has not exited in order and may have left the watchdog on.
     */
    boolean isStarted() throws IOException {
        return !publishedMillis.isEmpty() || findHeartbeat().isPresent();
    }

    /**
     * Gives the enforcer the deadlines, and replaces it if it is dead or silent.
     *
     * @return the pods that a live enforcer has loaded
     */
    Set<String> supervise(Map<String, Long> deadlines) throws IOException {
        try {
            publish(deadlines);
            long now = Uptime.millis();
            Optional<Heartbeat> last = findHeartbeat();
            Optional<ProcessHandle> process = last.flatMap(this::findProcess);
            if (process.isPresent()
                    && now - last.get().millis() < SILENCE_MAX.toMillis()
                    && (guards.uids().isEmpty() || supportsGuards())) {
                problem = Optional.of(last.get().problem()).filter(text -> !text.isEmpty());
                var loaded = new TreeMap<>(publishedMillis);
                loaded.values().removeIf(since -> since >= last.get().millis());
                return loaded.keySet();
            }
            // The kernel feeds the watchdog once more when its process dies, which would delay a
            // reset.
            boolean resetting =
                    process.isPresent()
                            && guards.uids().stream()
                                    .anyMatch(uid -> deadlines.getOrDefault(uid, 0L) <= now);
            if (!resetting && startGrace.passed() && (last.isPresent() || !deadlines.isEmpty())) {
                process.ifPresent(ProcessHandle::destroyForcibly);
                start(last.isPresent());
            }
            return Set.of();
        } catch (IOException e) {
            problem = Optional.of("the fence's enforcer cannot run: " + e);
            throw e;
        }
    }

    /** An enforcer outlives upgrades, so check its stored script before promising a guard. */
    private boolean supportsGuards() throws IOException {
        return read(SCRIPT).contains("<guards");
    }

    private void publish(Map<String, Long> deadlines) throws IOException {
        if (published.filter(deadlines::equals).isPresent()) {
            return;
        }
        var text =
                new StringBuilder(watchdog.map(one -> one.device().toString()).orElse("") + "\n");
        deadlines.forEach((uid, millis) ->
                CgroupPaths.ofPodInAnyClass(uid)
                        .forEach(path -> text.append(millis + " " + uid + " " + path + "\n")));
        Files.createDirectories(directory);
        Durable.write(directory.resolve("deadlines"), text.toString());
        published = Optional.of(deadlines);
        long now = Uptime.millis();
        publishedMillis.keySet().retainAll(deadlines.keySet());
        deadlines.keySet().forEach(uid -> publishedMillis.putIfAbsent(uid, now));
    }

    private void start(boolean replacing) throws IOException {
        if (child.filter(last -> last.isAlive() || last.exitValue() != 0).isPresent()) {
            String output = read("log").strip();
            problem =
                    Optional.of(
                            "the fence's enforcer failed"
                                    + (output.isEmpty() ? "" : ": " + output));
        }
        child.ifPresent(last -> last.toHandle().destroyForcibly());
        Path script = directory.resolve(SCRIPT);
        try (InputStream in = Enforcer.class.getResourceAsStream(SCRIPT)) {
            Durable.write(script, in.readAllBytes());
        }
        startGrace = Deadline.in(SILENCE_MAX);
        child =
                Optional.of(
                        new ProcessBuilder(
                                        "setsid",
                                        "nice",
                                        "-n",
                                        "-20",
                                        "bash",
                                        script.toString(),
                                        cgroupMount.toString(),
                                        hierarchy().toString())
                                .directory(directory.toFile())
                                .redirectInput(new File("/dev/null"))
                                .redirectErrorStream(true)
                                .redirectOutput(directory.resolve("log").toFile())
                                .start());
        log.atInfo()
                .addKeyValue("pid", child.get().pid())
                .addKeyValue("replacing", replacing)
                .log("fence enforcer started");
    }

    /**
     * Kills the processes of the pods whose deadline has passed, and returns those that had any.
     */
    Set<String> killExpired(Map<String, Long> deadlines) throws IOException {
        var killed = new TreeSet<String>();
        for (var pod : deadlines.entrySet()) {
            if (pod.getValue() <= Uptime.millis()) {
                for (Path cgroup : CgroupPaths.ofPodInAnyClass(pod.getKey())) {
                    if (visit(hierarchy().resolve(cgroup), ProcessHandle::destroyForcibly)) {
                        killed.add(pod.getKey());
                    }
                }
            }
        }
        return killed;
    }

    boolean hasProcesses(Set<String> uids) throws IOException {
        for (String uid : uids) {
            for (Path cgroup : CgroupPaths.ofPodInAnyClass(uid)) {
                if (visit(hierarchy().resolve(cgroup), ProcessHandle::isAlive)) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Applies the action to all processes in and below a cgroup. Returns whether it was ever true.
     */
    private static boolean visit(Path cgroup, Predicate<ProcessHandle> action) throws IOException {
        boolean any = false;
        try (Stream<Path> entries = Files.list(cgroup)) {
            for (String pid : Files.readAllLines(cgroup.resolve("cgroup.procs"))) {
                // A process of another PID namespace is listed as 0.
                if (!pid.equals("0")) {
                    any |= ProcessHandle.of(Long.parseLong(pid)).filter(action).isPresent();
                }
            }
            for (Path child : entries.filter(Files::isDirectory).toList()) {
                any |= visit(child, action);
            }
        } catch (IOException e) {
            // The runtime removes the cgroup of a container that has exited.
            if (Files.exists(cgroup)) {
                throw e;
            }
        }
        return any;
    }

    /** With cgroup v1, any hierarchy has all of a pod's processes. */
    private Path hierarchy() {
        return Files.exists(cgroupMount.resolve("cgroup.controllers"))
                ? cgroupMount
                : cgroupMount.resolve("memory");
    }

    private Optional<Heartbeat> findHeartbeat() throws IOException {
        Matcher fields = HEARTBEAT.matcher(read("heartbeat"));
        return fields.lookingAt()
                ? Optional.of(
                        new Heartbeat(
                                Long.parseLong(fields.group(1)),
                                Long.parseLong(fields.group(2)),
                                fields.group(3)))
                : Optional.empty();
    }

    /** Checks the arguments, since the pid may have gone to another process. */
    private Optional<ProcessHandle> findProcess(Heartbeat heartbeat) {
        String script = directory.resolve(SCRIPT).toString();
        return ProcessHandle.of(heartbeat.pid())
                .filter(one ->
                        one.info().arguments().map(List::of).orElse(List.of()).contains(script));
    }

    private String read(String file) throws IOException {
        try {
            return Files.readString(directory.resolve(file));
        } catch (NoSuchFileException _) {
            return "";
        }
    }
}
