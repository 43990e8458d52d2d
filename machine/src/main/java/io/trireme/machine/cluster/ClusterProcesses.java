package io.trireme.machine.cluster;

import io.trireme.config.CommandHint;
import io.trireme.config.ConfigException;
import io.trireme.config.admin.RejectedException;
import io.trireme.config.wait.Wait;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Starts, finds and stops the processes of a local cluster; who starts or stops holds its lock. */
public final class ClusterProcesses {
    public static final String BALANCER = "balancer";

    /** Keeps the network namespace of a cluster with real nodes alive. */
    public static final String NETWORK = "network";

    /** Forwards the host's loopback ports into that namespace. */
    public static final String RELAY = "relay";

    /** Connects that namespace to the outside. */
    public static final String UPLINK = "uplink";

    private static final String HOLLOW_NODES = "hollow-nodes";
    private static final int LAST_LINES = 5;
    private static final String MESSAGE_MARK = "trireme: ";
    private static final Pattern STACK_FRAME = Pattern.compile("\\t+(at |\\.\\.\\. \\d).*");
    private static final Duration STOP_LIMIT = Duration.ofSeconds(15);

    private final LocalCluster cluster;
    private final ClusterLayout layout;
    private final Path folder;

    ClusterProcesses(LocalCluster cluster) {
        this.cluster = cluster;
        this.layout = cluster.layout();
        this.folder = cluster.folder();
    }

    /** All processes by name, in the order in which they start. */
    public List<String> names() {
        var names = new ArrayList<>(controlPlaneNames());
        if (layout.hasRealNodes()) {
            layout.nodes().forEach(node -> names.addAll(namesOf(node)));
        } else if (!layout.nodes().isEmpty()) {
            names.add(HOLLOW_NODES);
        }
        return names;
    }

    /** The processes that do not belong to a node. */
    public List<String> controlPlaneNames() {
        var names = new ArrayList<String>();
        if (layout.hasRealNodes()) {
            names.add(NETWORK);
        }
        if (layout.uplink()) {
            names.add(UPLINK);
        }
        layout.servers().forEach(server -> names.add(server.name()));
        names.add(BALANCER);
        if (layout.hasRealNodes()) {
            names.add(RELAY);
        }
        return names;
    }

    /** The processes of a real node. Its init has the node's own name. */
    public static List<String> namesOf(String node) {
        return List.of(node, containerdOf(node), agentOf(node));
    }

    public static String containerdOf(String node) {
        return node + "-containerd";
    }

    public static String agentOf(String node) {
        return node + "-agent";
    }

    /** The servers and real nodes. */
    public List<String> machines() {
        var names = new ArrayList<String>();
        layout.servers().forEach(server -> names.add(server.name()));
        names.addAll(layout.hasRealNodes() ? layout.nodes() : List.of());
        return names;
    }

    /** The process that runs a machine's tasks while an operation is in progress. */
    public static String runnerOf(String machine) {
        return machine + "-operation";
    }

    public void stopRunners() throws IOException, InterruptedException {
        stop(machines().stream().map(ClusterProcesses::runnerOf).toList(), _ -> {});
    }

    /**
     * Whether the cluster was stopped, and something else now listens on its port. That may be a
     * restored copy, which accepts the same certificates.
     */
    public boolean isDisplaced() {
        if (Files.notExists(outputFile(BALANCER))
                || controlPlaneNames().stream().map(this::pidFile).anyMatch(Files::exists)) {
            return false;
        }
        try (var _ = SocketChannel.open(layout.balancer().socketAddress())) {
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    public Optional<ProcessHandle> find(String name) throws IOException {
        return processFile(name).find();
    }

    /** Starts a process unless it runs; returns its handle either way. */
    public ProcessHandle start(String name) throws IOException {
        var running = find(name);
        return running.isPresent() ? running.get() : launch(name, command(name));
    }

    /**
     * Starts a server as one that waits to be added to the store.
     *
     * @throws ConfigException if there is no such server
     * @throws RejectedException if it runs
     */
    public ProcessHandle startJoining(String server) throws IOException {
        return launch(server, joiningCommand(server));
    }

    /**
     * The command line of {@link #startJoining}.
     *
     * @throws ConfigException if there is no such server
     * @throws RejectedException if it runs
     */
    public List<String> joiningCommand(String server) throws IOException {
        if (!hasServer(server)) {
            throw new ConfigException("the cluster in %s has no %s".formatted(folder, server));
        }
        if (find(server).isPresent()) {
            throw new RejectedException(
                    "%s is running; remove it first with: %s"
                            .formatted(
                                    server,
                                    CommandHint.of("store member remove " + server, folder)));
        }
        var command = new ArrayList<>(command(server));
        command.add("--join=true");
        return command;
    }

    public boolean hasServer(String name) {
        return layout.servers().stream().anyMatch(server -> server.name().equals(name));
    }

    private ProcessHandle launch(String name, List<String> command) throws IOException {
        return Daemons.start(builder(name, command), processFile(name));
    }

    /** The command line of a server, the balancer or the hollow nodes. */
    public List<String> command(String name) {
        var command = new ArrayList<>(List.of(cluster.launcherOf(name).toString()));
        command.addAll(argumentsOf(name));
        return command;
    }

    /** A builder for a process that outlives this one and writes to the log files of its name. */
    public ProcessBuilder builder(String name, List<String> program) {
        var builder = Daemons.builder(program, logFile(name), outputFile(name));
        builder.environment().put("TRIREME_LOCAL_CLUSTER", "1");
        return builder;
    }

    /** Records a process, so that later commands find it by its name. */
    public void register(String name, ProcessHandle process) throws IOException {
        processFile(name).write(process);
    }

    private List<String> argumentsOf(String name) {
        return switch (name) {
            case BALANCER -> {
                var arguments = new ArrayList<String>();
                arguments.addAll(List.of(BALANCER, "--bind", layout.balancer().toString()));
                arguments.addAll(List.of("--ca", cluster.admin().ca().toString()));
                layout.servers()
                        .forEach(server ->
                                arguments.addAll(
                                        List.of("--backend", cluster.apiBind(server).toString())));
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
        Wait grace = Wait.upTo(STOP_LIMIT);
        var running = new LinkedHashMap<String, ProcessHandle>();
        for (String name : names) {
            find(name).ifPresent(process -> running.put(name, process));
        }
        running.values().forEach(ProcessHandle::destroy);
        for (String name : names) {
            var process = running.get(name);
            if (process != null) {
                Daemons.awaitExit(name, process, grace);
            }
            processFile(name).delete();
            stopped.accept(process == null ? name + " was not running" : name + " stopped");
        }
    }

    /** Stops the servers' clients first, which would otherwise log errors about the servers. */
    public void stopServersLast(List<String> names, Consumer<String> stopped)
            throws IOException, InterruptedException {
        stop(names.reversed().stream().filter(name -> !hasServer(name)).toList(), stopped);
        stop(names.stream().filter(this::hasServer).toList(), stopped);
    }

    public IOException startFailure(String name) throws IOException {
        return new IOException(
                "%s did not start: %s\nThe other processes are running; stop them with: %s"
                        .formatted(name, exitReason(name), CommandHint.of("down", folder)));
    }

    public Path logFile(String name) {
        return folder.resolve("logs").resolve(name + ".log");
    }

    /** What the process printed outside its log: a failed start says here why. */
    public Path outputFile(String name) {
        return folder.resolve("logs").resolve(name + ".out");
    }

    /** Why a process exited: its own error message, or else its last lines without stack frames. */
    public String exitReason(String name) throws IOException {
        var output = lines(outputFile(name));
        var messages = output.stream().filter(line -> line.startsWith(MESSAGE_MARK)).toList();
        if (!messages.isEmpty()) {
            return messages.getLast().substring(MESSAGE_MARK.length());
        }
        var written = new ArrayList<>(output.isEmpty() ? lines(logFile(name)) : output);
        written.removeIf(STACK_FRAME.asMatchPredicate());
        return written.isEmpty()
                ? "it printed nothing"
                : String.join(
                        "\n",
                        written.subList(Math.max(0, written.size() - LAST_LINES), written.size()));
    }

    private static List<String> lines(Path file) throws IOException {
        return Files.exists(file) ? Files.readAllLines(file) : List.of();
    }

    public ProcessFile processFile(String name) {
        return new ProcessFile(pidFile(name));
    }

    private Path pidFile(String name) {
        return folder.resolve("run").resolve(name + ".pid");
    }
}
