package io.trireme.chaos.targets;

import io.trireme.chaos.history.Endpoints;
import io.trireme.client.tls.TlsContexts;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A cluster of {@code trireme up}. Silence is SIGSTOP, which needs no root. With real nodes, the
 * n-th server and the n-th node count as one machine.
 */
public final class LocalTarget implements Target {
    static final String LAYOUT = "cluster.json";

    /** Every real node of {@code up} has this image. */
    public static final String BUSYBOX = "localhost/trireme/busybox:1";

    private static final Duration RETRY_TIMEOUT = Duration.ofMinutes(2);
    private static final List<Action> DISK_FAULTS =
            List.of(Action.STALL_DISK, Action.SLOW_DISK, Action.CUT_POWER);

    private final Launcher launcher;
    private final Path directory;

    /** Only a throw-away cluster has them. */
    private final Optional<LocalDisks> disks;

    private final Map<String, Integer> peerPorts = new TreeMap<>();
    private final Endpoints endpoints;
    private final List<String> realNodes;
    private final LocalProcesses processes;
    private boolean startedByOldBuild;

    private LocalTarget(
            Launcher launcher, Path directory, Optional<LocalDisks> disks, JsonNode layout)
            throws IOException {
        this.launcher = launcher;
        this.directory = directory;
        this.disks = disks;
        this.processes = new LocalProcesses(directory);
        var servers = new TreeMap<String, URI>();
        for (JsonNode server : layout.required("servers")) {
            peerPorts.put(
                    server.required("name").asString(),
                    URI.create("//" + server.required("raft").asString()).getPort());
            servers.put(
                    server.required("name").asString(),
                    URI.create("https://" + server.required("api").asString()));
        }
        Path pki = directory.resolve("pki");
        this.endpoints =
                new Endpoints(
                        URI.create("https://" + layout.required("balancer").asString()),
                        servers,
                        TlsContexts.mutual(
                                Files.readAllBytes(pki.resolve("ca.crt")),
                                Files.readAllBytes(pki.resolve("admin.crt")),
                                Files.readAllBytes(pki.resolve("admin.key"))));
        this.realNodes =
                layout.path("runtime").asString("").equals("containerd")
                        ? layout.required("nodes").valueStream().map(JsonNode::asString).toList()
                        : List.of();
    }

    /** A user's cluster. */
    public static LocalTarget open(Launcher launcher, Path directory) throws IOException {
        return open(launcher, directory, Optional.empty());
    }

    static LocalTarget open(Launcher launcher, Path directory, Optional<LocalDisks> disks)
            throws IOException {
        Path absolute = directory.toAbsolutePath().normalize();
        Path file = absolute.resolve(LAYOUT);
        if (Files.notExists(file)) {
            throw new NotRunException(
                    "there is no cluster in " + absolute + "; start one with `trireme up --dir`");
        }
        try {
            JsonNode layout = JsonMapper.shared().readTree(Files.readString(file));
            return new LocalTarget(launcher, absolute, disks, layout);
        } catch (JacksonException e) {
            throw new NotRunException(file + " cannot be read: " + e.getOriginalMessage(), e);
        }
    }

    /**
     * Starts a cluster that the cleanup deletes.
     *
     * @param realNodes whether each server gets a node that runs containers, which needs root
     */
    public static LocalTarget throwAway(
            Launcher launcher, int servers, boolean realNodes, Cleanup cleanup) throws IOException {
        var scratch = ScratchCluster.create(launcher, cleanup);
        var options = new ArrayList<>(List.of("--servers=" + servers, "--port=0"));
        options.addAll(
                realNodes
                        ? List.of(
                                "--runtime=containerd",
                                "--nodes=" + servers,
                                "--set=node-failover=fast")
                        : List.of("--nodes=0"));
        scratch.up(options.toArray(String[]::new)).requireSuccess();
        return scratch.target();
    }

    /**
     * Starts a cluster with an older release. Each server that is started again runs this build.
     *
     * @param old the launcher of that release
     */
    public static LocalTarget throwAwayOf(
            Launcher old, Launcher launcher, int servers, Cleanup cleanup) throws IOException {
        var scratch = ScratchCluster.create(launcher, cleanup);
        old.run(
                        scratch.directory(),
                        "up",
                        "--servers=" + servers,
                        "--nodes=0",
                        "--port=0",
                        Launcher.WAIT)
                .requireSuccess();
        LocalTarget target = scratch.target();
        target.startedByOldBuild = true;
        return target;
    }

    @Override
    public String description() {
        int servers = servers().size();
        return (disposable() ? "throw-away cluster" : "local cluster in " + directory)
                + (servers == 1 ? ", 1 server" : ", " + servers + " servers")
                + (realNodes.isEmpty() ? "" : ", real nodes");
    }

    @Override
    public Endpoints endpoints() {
        return endpoints;
    }

    @Override
    public boolean disposable() {
        return disks.isPresent();
    }

    @Override
    public Optional<String> findNode(String server) {
        return realNodes.stream().skip(servers().indexOf(server)).findFirst();
    }

    @Override
    public Optional<String> findImage() {
        return realNodes.isEmpty() ? Optional.empty() : Optional.of(BUSYBOX);
    }

    @Override
    public Optional<String> needs(Action action) {
        boolean machine =
                action == Action.KILL_MACHINE
                        || action == Action.START_MACHINE
                        || action == Action.PAUSE_AGENT
                        || action == Action.RESUME_AGENT;
        if (machine && realNodes.size() < servers().size()) {
            return Optional.of("a real node for each server (--runtime containerd, as root)");
        }
        if (action == Action.REPLACE_MEMBER && servers().size() < 3) {
            return Optional.of("three servers");
        }
        if (DISK_FAULTS.contains(action)) {
            return disposable()
                    ? disks.orElseThrow().needs()
                    : Optional.of("a throw-away cluster, as root");
        }
        if (action == Action.BLOCK_PEER_PORT && (!disposable() || realNodes.isEmpty())) {
            return Optional.of(
                    "a throw-away cluster with its own network (--runtime containerd, as root)");
        }
        return Optional.empty();
    }

    /** Mounts the disks only when a scenario needs them, so that the others use the real one. */
    @Override
    public boolean prepare(List<Action> actions, long seed) throws IOException {
        if (actions.stream().noneMatch(DISK_FAULTS::contains) || disks.orElseThrow().isMounted()) {
            return false;
        }
        disks.orElseThrow().mount(servers(), seed);
        up();
        return true;
    }

    @Override
    public Optional<StatusReport> runStatus() {
        Command.Exit exit = launcher.run(directory, "status", "-o", "json");
        // The JVM may print warnings around the document.
        int start = exit.output().indexOf("{\n");
        int end = exit.output().lastIndexOf("\n}");
        if (start < 0 || end < start) {
            throw new NotRunException(exit.describe());
        }
        return Optional.of(
                StatusReport.parse(
                        JsonMapper.shared().readTree(exit.output().substring(start, end + 2))));
    }

    @Override
    public void perform(Action action, String server) {
        switch (action) {
            case KILL -> processes.end("KILL", server);
            case START -> {
                if (processes.find(server).isEmpty()) {
                    up();
                }
            }
            case PARTITION -> processes.signal("STOP", server);
            case HEAL -> {
                if (processes.find(server).isPresent()) {
                    processes.signal("CONT", server);
                }
            }
            case KILL_MACHINE -> {
                // A machine without power closes no connection, so the server dies only later.
                processes.signal("STOP", server);
                // The death of a node's init ends every process in its PID namespace.
                processes.end("KILL", findNode(server).orElseThrow());
            }
            case START_MACHINE -> {
                if (processes.find(server).isPresent()) {
                    processes.end("KILL", server);
                }
                up();
            }
            case PAUSE_AGENT -> processes.signal("STOP", findNode(server).orElseThrow() + "-agent");
            case RESUME_AGENT ->
                    processes.signal("CONT", findNode(server).orElseThrow() + "-agent");
            case FINISH_UPGRADE -> launcher.run(directory, "upgrade finish").requireSuccess();
            case UPGRADE -> {
                if (!startedByOldBuild && runsOperations()) {
                    launcher.run(directory, "restart", "--only=servers", "--yes", server)
                            .requireSuccess();
                } else {
                    retry("upgrade check", server);
                    processes.end("TERM", server);
                    up();
                }
            }
            case RENEW_CERTIFICATES ->
                    launcher.run(directory, "certificates renew", config(server)).requireSuccess();
            case REPLACE_MEMBER -> replaceMember(server);
            case STALL_DISK -> disks.orElseThrow().delay(server, LocalDisks.STALLED);
            case SLOW_DISK -> disks.orElseThrow().delay(server, LocalDisks.SLOW);
            case REPAIR_DISK -> disks.orElseThrow().repair(server);
            case BLOCK_PEER_PORT -> new PeerFilter(processes).block(peerPorts.get(server));
            case UNBLOCK_PEER_PORT -> new PeerFilter(processes).clear();
            case CUT_POWER -> disks.orElseThrow().cutPower();
            case RESTORE_POWER -> {
                if (disks.orElseThrow().restorePower()) {
                    var exit = launcher.run(directory, "up", Launcher.WAIT);
                    // A server that cannot start fails the scenario, which waits for it.
                    if (exit.code() != 0) {
                        System.err.println(exit.describe());
                    }
                }
            }
            case BACKUP -> throw new IllegalArgumentException("a backup needs a file");
        }
    }

    @Override
    public Optional<Runnable> findUpgrade() {
        String build = launcher.script().getParent().toString();
        return startedByOldBuild
                ? Optional.of(() ->
                        launcher.run(directory, "upgrade apply", build, "--yes").requireSuccess())
                : Optional.empty();
    }

    /** Whether the cluster would accept a rolling restart now. */
    private boolean runsOperations() {
        return launcher.run(directory, "restart", "--only=servers", "--dry-run").code() == 0;
    }

    /** Starts every process that is not running. */
    private void up() {
        launcher.run(directory, "up", Launcher.WAIT).requireSuccess();
    }

    private String config(String server) {
        return "--config=" + directory.resolve(server).resolve("server.yaml");
    }

    /** The old data stays until the new member votes. */
    private void replaceMember(String server) {
        Path data = directory.resolve(server).resolve("data");
        try {
            launcher.run(directory, "store member remove", server).requireSuccess();
            processes.awaitExit(server);
            Path aside = Files.createTempDirectory(data.getParent(), "data-replaced-");
            Files.move(data, aside.resolve("data"));
            launcher.run(directory, "up", "--join=" + server, Launcher.WAIT).requireSuccess();
            launcher.run(directory, "store member add", server).requireSuccess();
            retry("store member promote", server);
            Directories.delete(aside);
        } catch (IOException e) {
            throw new NotRunException("cannot replace " + data + ": " + e.getMessage(), e);
        }
    }

    /** Repeats a command that fails until a member has caught up. */
    private void retry(String command, String server) {
        long start = System.nanoTime();
        Command.Exit exit;
        do {
            exit = launcher.run(directory, command, server);
        } while (exit.code() != 0 && System.nanoTime() - start < RETRY_TIMEOUT.toNanos());
        exit.requireSuccess();
    }

    @Override
    public void backUp(String server, Path file) {
        // Without --config, the command would leave a copy of the encryption key beside the
        // cluster.
        launcher.run(directory, "backup create", config(server), file.toString()).requireSuccess();
    }

    @Override
    public Optional<Path> findEncryptionKey() {
        return Optional.of(directory.resolve("pki/encryption.key")).filter(Files::exists);
    }

    /** Copies the servers' logs into a directory. */
    public void copyLogs(Path target) throws IOException {
        Files.createDirectories(target);
        for (String server : servers()) {
            Files.copy(
                    directory.resolve("logs").resolve(server + ".log"),
                    target.resolve(server + ".log"),
                    StandardCopyOption.REPLACE_EXISTING);
        }
    }
}
