package io.trireme.deploy.cluster;

import io.trireme.deploy.config.ConfigException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Starts, finds and stops the processes of a local cluster; who starts or stops holds its lock. */
public final class ClusterProcesses {
    private static final String BALANCER = "balancer";
    private static final String HOLLOW_NODES = "hollow-nodes";
    private static final Duration STOP_LIMIT = Duration.ofSeconds(15);
    private static final Duration LOOK_PERIOD = Duration.ofMillis(20);

    private final LocalCluster cluster;
    private final ClusterLayout layout;
    private final Path folder;
    private final Path launcher;

    ClusterProcesses(LocalCluster cluster, Path launcher) {
        this.cluster = cluster;
        this.layout = cluster.layout();
        this.folder = cluster.folder();
        this.launcher = launcher;
    }

    /** All processes by name, in the order in which they start. */
    public List<String> names() {
        var names = new ArrayList<String>();
        layout.servers().forEach(server -> names.add(server.name()));
        names.add(BALANCER);
        if (!layout.nodes().isEmpty()) {
            names.add(HOLLOW_NODES);
        }
        return names;
    }

    public Optional<ProcessHandle> find(String name) throws IOException {
        return processFile(name).find();
    }

    /** Starts a process unless it runs; returns its handle either way. */
    public ProcessHandle start(String name) throws IOException {
        var running = find(name);
        return running.isPresent() ? running.get() : launch(name, List.of());
    }

    /**
     * Starts a server as one that waits to be added to the store.
     *
     * @throws ConfigException if there is no such server, or it runs
     */
    public ProcessHandle startJoining(String server) throws IOException {
        if (!hasServer(server)) {
            throw new ConfigException("the cluster in %s has no %s".formatted(folder, server));
        }
        if (find(server).isPresent()) {
            throw new ConfigException(
                    "%s runs; first: ./trireme store member remove %s".formatted(server, server));
        }
        return launch(server, List.of("--join=true"));
    }

    public boolean hasServer(String name) {
        return layout.servers().stream().anyMatch(server -> server.name().equals(name));
    }

    private ProcessHandle launch(String name, List<String> overrides) throws IOException {
        var command = new ArrayList<String>();
        // Its own session, so that closing the terminal or Ctrl-C does not stop the cluster.
        if (Files.isExecutable(Path.of("/usr/bin/setsid"))) {
            command.add("/usr/bin/setsid");
        }
        command.add(launcher.toString());
        command.addAll(argumentsOf(name));
        command.addAll(overrides);
        var builder = new ProcessBuilder(command);
        builder.environment().put("TRIREME_LOG_FILE", logFile(name).toString());
        builder.environment().put("TRIREME_NO_BUILD", "1");
        builder.redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()));
        builder.redirectOutput(outputFile(name).toFile());
        builder.redirectErrorStream(true);
        var process = builder.start();
        processFile(name).write(process.toHandle());
        return process.toHandle();
    }

    private List<String> argumentsOf(String name) {
        return switch (name) {
            case BALANCER -> {
                var arguments = new ArrayList<String>();
                arguments.addAll(List.of(BALANCER, "--bind", layout.balancer().toString()));
                arguments.addAll(List.of("--ca", cluster.admin().ca().toString()));
                layout.servers()
                        .forEach(
                                server ->
                                        arguments.addAll(
                                                List.of("--backend", server.api().toString())));
                yield arguments;
            }
            case HOLLOW_NODES -> {
                var arguments = new ArrayList<String>();
                arguments.addAll(
                        List.of(
                                HOLLOW_NODES,
                                "--server",
                                "https://" + layout.balancer(),
                                "--pki-dir",
                                cluster.pkiFolder().toString()));
                arguments.addAll(layout.nodes());
                yield arguments;
            }
            default -> List.of("server", "--config", cluster.configurationFile(name).toString());
        };
    }

    /**
     * Asks processes to stop, all at once, waits for each, and kills those that do not.
     *
     * @param stopped is told each name when its process is gone
     */
    public void stop(List<String> names, Consumer<String> stopped)
            throws IOException, InterruptedException {
        long deadline = System.nanoTime() + STOP_LIMIT.toNanos();
        var running = new LinkedHashMap<String, ProcessHandle>();
        for (String name : names) {
            find(name).ifPresent(process -> running.put(name, process));
        }
        running.values().forEach(ProcessHandle::destroy);
        for (String name : names) {
            var process = running.get(name);
            if (process != null && !ended(process, deadline - System.nanoTime())) {
                process.destroyForcibly();
                if (!ended(process, STOP_LIMIT.toNanos())) {
                    throw new IOException(name + " (pid " + process.pid() + ") does not end");
                }
            }
            processFile(name).delete();
            stopped.accept(process == null ? name + " was not running" : name + " stopped");
        }
    }

    /** Java's own wait looks at a process that is no child of this one every 0.3 s and more. */
    private static boolean ended(ProcessHandle process, long limitNanos)
            throws InterruptedException {
        long deadline = System.nanoTime() + limitNanos;
        while (ProcessFile.runs(process)) {
            if (System.nanoTime() - deadline >= 0) {
                return false;
            }
            Thread.sleep(LOOK_PERIOD);
        }
        return true;
    }

    public Path logFile(String name) {
        return folder.resolve("logs").resolve(name + ".log");
    }

    /** What the process printed outside its log: a failed start says here why. */
    public Path outputFile(String name) {
        return folder.resolve("logs").resolve(name + ".out");
    }

    private ProcessFile processFile(String name) {
        return new ProcessFile(folder.resolve("run").resolve(name + ".pid"));
    }
}
