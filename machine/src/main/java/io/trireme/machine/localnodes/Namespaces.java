package io.trireme.machine.localnodes;

import io.trireme.node.linux.Commands;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The namespaces of a cluster's process, whose network is known not to be the caller's. */
final class Namespaces {
    private static final Duration COMMAND_LIMIT = Duration.ofSeconds(60);

    private final long pid;

    private Namespaces(long pid) {
        this.pid = pid;
    }

    static Namespaces of(ProcessHandle process) throws IOException {
        if (!isInOtherNetwork(process)) {
            throw new IOException(
                    "process " + process.pid() + " has no network namespace of its own");
        }
        return new Namespaces(process.pid());
    }

    /** False also for a process that has exited. */
    static boolean isInOtherNetwork(ProcessHandle process) throws IOException {
        Path network = new Namespaces(process.pid()).network();
        try {
            return !Files.readSymbolicLink(network)
                    .equals(Files.readSymbolicLink(Path.of("/proc/self/ns/net")));
        } catch (NoSuchFileException _) {
            return false;
        }
    }

    long pid() {
        return pid;
    }

    Path network() {
        return proc("ns/net");
    }

    /** A command prefix that enters the network namespace only. */
    List<String> enterNetwork() {
        return List.of("nsenter", "--net=" + network(), "--");
    }

    /** A command prefix that enters all namespaces. */
    List<String> enterAll() {
        return List.of(
                "nsenter",
                "--target=" + pid,
                "--mount",
                "--uts",
                "--ipc",
                "--net",
                "--pid",
                "--cgroup",
                "--");
    }

    /** The host's path to a file in the mount namespace. */
    Path file(String absolutePath) {
        return proc("root" + absolutePath);
    }

    boolean hasInterface(String name) throws IOException {
        return Files.readAllLines(proc("net/dev")).stream()
                .anyMatch(line -> line.strip().startsWith(name + ":"));
    }

    boolean hasDefaultRouteThrough(String device) throws IOException {
        return Files.readAllLines(proc("net/route")).stream()
                .anyMatch(line -> line.startsWith(device + "\t00000000\t"));
    }

    /** Runs {@code ip} commands, one a line. */
    void ip(String commands) throws InterruptedException {
        runInNetwork(commands + "\n", "ip", "-batch", "-");
    }

    /** Sets kernel settings below {@code /proc/sys/net} to one value. */
    void sysctl(int value, String... paths) throws InterruptedException {
        runInNetwork(
                value + "\n",
                Stream.concat(
                                Stream.of("tee"),
                                Stream.of(paths).map(path -> "/proc/sys/net/" + path))
                        .toArray(String[]::new));
    }

    void runInNetwork(String input, String... command) throws InterruptedException {
        var words = new ArrayList<>(List.of(command));
        words.set(0, Prerequisites.program(command[0]).toString());
        new Commands(enterNetwork()).run(words, input, COMMAND_LIMIT);
    }

    private Path proc(String name) {
        return Path.of("/proc/" + pid, name);
    }
}
