package io.trireme.chaos.targets;

import io.trireme.api.codec.YamlTrees;
import io.trireme.chaos.disk.DiskCondition;
import io.trireme.chaos.disk.PowerCutDisk;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;

/**
 * A server of a throw-away cluster, with a disk, a clock and a power switch of its own. Any thread
 * may use it.
 */
public final class LocalMachine {
    private static final int FIRST_GROUP = 61_000;

    private final String name;
    private final int group;
    private final Path properties;
    private final LocalDisks disks;
    private final Path directory;
    private final Optional<PowerCutDisk> disk;
    private final Optional<SkewedClock> clock;
    private final LocalProcesses processes;
    private final LocalService server;

    /** Guards the power, the commands, and this process's own changes of the disk. */
    private final ReentrantLock lock = new ReentrantLock();

    private final List<Process> commands = new ArrayList<>();
    private int outages;
    private volatile ObjectNode configuration = JsonMapper.shared().createObjectNode();

    /** Work on a machine's files. */
    public interface FileWork {
        void run() throws IOException;
    }

    LocalMachine(LocalMachines cluster, LocalDisks disks, int number) throws IOException {
        this.name = "server-" + number;
        this.group = FIRST_GROUP + number;
        this.properties = cluster.file(LocalMachines.PROPERTIES).resolve(name);
        this.disks = disks;
        this.directory = cluster.directory().resolve(name);
        this.disk = cluster.isIsolated() ? Optional.of(disks.mountEmpty(name)) : Optional.empty();
        this.clock =
                SkewedClock.needs().isEmpty()
                        ? Optional.of(SkewedClock.make(properties))
                        : Optional.empty();
        this.processes = new LocalProcesses(cluster.directory());
        this.server =
                new LocalService(
                        cluster,
                        name,
                        LocalService.Place.NETWORK,
                        List.of("server", "--config", configurationFile().toString()));
        Files.createDirectories(properties);
        if (cluster.isIsolated()) {
            Files.writeString(properties.resolve("group"), group + "\n");
        }
    }

    public String name() {
        return name;
    }

    int group() {
        return group;
    }

    public LocalService server() {
        return server;
    }

    public Path directory() {
        return directory;
    }

    public Path data() {
        return directory().resolve("data");
    }

    public Path configurationFile() {
        return directory().resolve("server.yaml");
    }

    /** A copy of the configuration, as it was last read or written. */
    public ObjectNode configuration() {
        return configuration.deepCopy();
    }

    /** Reads the configuration again, after a command has changed it. */
    public void readConfiguration() throws IOException {
        withFiles(() ->
                configuration =
                        (ObjectNode)
                                YamlTrees.parse(Files.readAllBytes(configurationFile())).value());
    }

    public void configure(ObjectNode next) throws IOException {
        withFiles(() -> {
            Directories.write(configurationFile(), yaml(next));
            configuration = next.deepCopy();
        });
    }

    /** The commands edit a configuration only if each key begins a line. */
    public static String yaml(JsonNode mapping) {
        return mapping.propertyStream()
                .map(entry ->
                        entry.getKey()
                                + (entry.getValue().isObject()
                                        ? ":\n" + yaml(entry.getValue()).indent(2)
                                        : ": " + entry.getValue() + "\n"))
                .collect(Collectors.joining());
    }

    /** The Raft address. */
    public URI peer() {
        return URI.create("//" + configuration.required("members").required(name).asString());
    }

    /** The address under a key such as {@code api-bind}. */
    public URI address(String key) {
        return URI.create("//" + configuration.required(key).asString());
    }

    /** Changes the machine's files while no power cut or other such change happens. */
    public void withFiles(FileWork work) throws IOException {
        lock.lock();
        try {
            work.run();
            Directories.sync(directory());
        } finally {
            lock.unlock();
        }
    }

    /** Deletes everything but the configuration. The server must be stopped. */
    public void erase() throws IOException {
        withFiles(() -> {
            for (Path entry : Directories.list(directory())) {
                if (!entry.equals(configurationFile())) {
                    Directories.delete(entry);
                }
            }
        });
    }

    /** Copies the disk as it is at one moment, without the configuration. */
    public void snapshot(Path target) throws IOException {
        server.signal("STOP");
        try {
            withFiles(() -> Directories.copy(directory(), target));
        } finally {
            server.signal("CONT");
        }
        Files.delete(target.resolve(configurationFile().getFileName()));
    }

    /** Starts a command that dies with the machine; empty if the machine is off. */
    public Optional<Process> start(Command command, Path output) throws IOException {
        lock.lock();
        try {
            if (outages > 0) {
                return Optional.empty();
            }
            commands.removeIf(earlier -> !earlier.isAlive());
            commands.add(command.start(output));
            return Optional.of(commands.getLast());
        } finally {
            lock.unlock();
        }
    }

    /**
     * Kills the server, the runner of its tasks and its commands, and lets none of them start. The
     * disk keeps all writes.
     */
    public Undo switchOff() throws IOException {
        countOutage(1);
        Undo stop = stopServer();
        return () -> {
            try (stop) {
                countOutage(-1);
            }
        };
    }

    /** Kills the server and the runner of its tasks, and leaves the machine on for commands. */
    public Undo stopServer() {
        processes.find(name + "-operation").ifPresent(ProcessHandle::destroyForcibly);
        return server.stop("KILL");
    }

    private void countOutage(int change) throws IOException {
        lock.lock();
        try {
            outages += change;
            if (outages == 0) {
                Files.delete(properties.resolve("off"));
            } else {
                Files.writeString(properties.resolve("off"), "");
                commands.forEach(command -> command.destroyForcibly().onExit().join());
            }
        } finally {
            lock.unlock();
        }
    }

    /** Keeps a seeded subset of what was not synced. The machine must be off. */
    public void loseUnsyncedWrites(long seed) throws IOException {
        withFiles(() -> disk.orElseThrow().restore(seed));
    }

    public Undo slowDisk() {
        disks.holdSyncs(name, LocalDisks.SLOW);
        return () -> disks.repair(name);
    }

    public Undo fillDisk() {
        disk.orElseThrow().set(DiskCondition.FULL);
        return () -> disk.orElseThrow().set(DiskCondition.WORKING);
    }

    public Undo stepClock(Duration ahead) throws IOException {
        clock.orElseThrow().set(ahead);
        return () -> clock.orElseThrow().set(Duration.ZERO);
    }

    @Override
    public String toString() {
        return name;
    }
}
