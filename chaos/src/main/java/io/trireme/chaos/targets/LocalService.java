package io.trireme.chaos.targets;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A process of a local cluster that is kept running, as systemd would: it is started again after
 * every exit, except with 70 or 78. Unlike {@code trireme up}, this starts no other process and
 * resets no configuration.
 */
public final class LocalService {
    private static final Set<Integer> FINAL_EXITS = Set.of(70, 78);
    private static final Duration START_INTERVAL = Duration.ofSeconds(5);
    private static final Duration POLL = Duration.ofMillis(20);

    /** Moves the shell into the cgroups of the process $1, which are below those in the file $2. */
    private static final String JOIN_CGROUPS =
            """
            while read -r root; do grep -lrsx --include=cgroup.procs "$1" "$root"; done <"$2" |
              while read -r file; do echo $$ >"$file"; done
            shift 2; exec "$@"
            """;

    /** The namespaces in which a process runs. */
    enum Place {
        HOST,
        NETWORK,
        NODE
    }

    private final LocalMachines cluster;
    private final LocalProcesses processes;
    private final String name;
    private final String machine;
    private final Place place;
    private final List<String> arguments;
    private final ReentrantLock starting = new ReentrantLock();
    private final AtomicInteger stops = new AtomicInteger();
    private long nextStartNanos = System.nanoTime();
    private volatile Optional<Process> child = Optional.empty();

    LocalService(LocalMachines cluster, String machine, Place place, List<String> arguments) {
        this.cluster = cluster;
        this.processes = new LocalProcesses(cluster.directory());
        this.name = place == Place.NODE ? machine + "-agent" : machine;
        this.machine = machine;
        this.place = place;
        this.arguments = List.copyOf(arguments);
    }

    public boolean isRunning() {
        return processes.find(name).isPresent();
    }

    public boolean isPaused() {
        return processes
                .find(name)
                .filter(process -> LocalProcesses.hasState(process, "T"))
                .isPresent();
    }

    /** Returns false if there was no process to receive it. */
    public boolean signal(String signal) {
        return processes.trySignal(signal, name);
    }

    /** The directory of the build that the process runs. */
    public Optional<String> findBuild() {
        String option = "-Dtrireme.home=";
        return processes.find(name).stream()
                .flatMap(process -> LocalProcesses.read(process, "cmdline").stream())
                .filter(word -> word.startsWith(option))
                .map(word -> word.substring(option.length()))
                .findFirst();
    }

    /** Ends the process with a signal. It is started again once every such stop has been undone. */
    public Undo stop(String signal) {
        countStop(1);
        if (signal(signal)) {
            processes.awaitExit(name);
        }
        return () -> countStop(-1);
    }

    /** Whether a stop has not been undone yet. */
    public boolean isStopped() {
        return stops.get() > 0;
    }

    private void countStop(int change) {
        starting.lock();
        try {
            stops.addAndGet(change);
            child = Optional.empty();
            nextStartNanos = System.nanoTime();
        } finally {
            starting.unlock();
        }
    }

    /** Whether the process has exited with a code after which it is not started again. */
    public boolean hasGivenUp() {
        return child.filter(process ->
                        !process.isAlive() && FINAL_EXITS.contains(process.exitValue()))
                        .isPresent()
                && !isRunning();
    }

    /** The last error message that the process has printed. */
    public String lastMessage() throws IOException {
        return Command.tail(log(".out"))
                .lines()
                .filter(line -> line.startsWith("trireme: "))
                .reduce("no message", (_, later) -> later);
    }

    /** The caller holds the cluster's lock, as an operation does while it restarts a process. */
    void startIfDue() throws IOException {
        starting.lock();
        try {
            if (!isStopped()
                    && System.nanoTime() - nextStartNanos >= 0
                    && !isRunning()
                    && child.map(LocalService::needsRestart).orElse(true)) {
                nextStartNanos = System.nanoTime() + START_INTERVAL.toNanos();
                Process process = builder().start();
                child = Optional.of(process);
                processes.register(
                        name,
                        place == Place.NODE
                                ? findAdopted().orElse(process.toHandle())
                                : process.toHandle());
            }
        } finally {
            starting.unlock();
        }
    }

    /**
     * A process stops running some time before its exit code is known, and that code may be final.
     */
    static boolean needsRestart(Process process) {
        return !process.isAlive() && !FINAL_EXITS.contains(process.exitValue());
    }

    private ProcessBuilder builder() throws IOException {
        ProcessHandle neighbour =
                processes.require(place == Place.NODE ? machine + "-containerd" : "balancer");
        var line = new ArrayList<>(List.of("setsid"));
        if (cluster.isIsolated()) {
            line.addAll(enter(Long.toString(neighbour.pid())));
        }
        line.add(cluster.launcherOf(machine).script().toString());
        line.addAll(arguments);
        var builder = new ProcessBuilder(line);
        builder.environment().clear();
        for (String variable : LocalProcesses.read(neighbour, "environ")) {
            String[] parts = variable.split("=", 2);
            builder.environment().put(parts[0], parts[1]);
        }
        builder.environment().put("TRIREME_LOG_FILE", log(".log").toString());
        return builder.redirectInput(new File("/dev/null"))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log(".out").toFile()));
    }

    /** The programs that lead into the cgroups and namespaces of a process. */
    private List<String> enter(String pid) {
        var line =
                new ArrayList<>(
                        List.of(
                                "sh",
                                "-c",
                                JOIN_CGROUPS,
                                "sh",
                                pid,
                                cluster.directory().resolve("run/cgroups").toString()));
        line.addAll(
                switch (place) {
                    case HOST -> List.of();
                    case NETWORK -> List.of("nsenter", "--target", pid, "--net");
                    case NODE -> List.of("nsenter", "--target", pid, "--all", "setsid", "--fork");
                });
        return line;
    }

    /** An agent becomes a child of its node's init. */
    private Optional<ProcessHandle> findAdopted() {
        child.orElseThrow().onExit().join();
        Optional<ProcessHandle> agent;
        do {
            LocalProcesses.pause(POLL);
            agent =
                    processes
                            .require(machine)
                            .children()
                            .filter(process ->
                                    LocalProcesses.read(process, "cmdline").containsAll(arguments))
                            .findFirst();
        } while (agent.isEmpty() && System.nanoTime() - nextStartNanos < 0);
        return agent;
    }

    private Path log(String extension) {
        return cluster.directory().resolve("logs").resolve(name + extension);
    }
}
