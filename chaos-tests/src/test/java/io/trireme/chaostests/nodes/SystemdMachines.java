package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.TestNamespace.await;

import io.trireme.chaostests.cluster.Result;
import io.trireme.chaostests.cluster.RunningCommand;
import io.trireme.chaostests.machines.ExitHook;
import io.trireme.chaostests.machines.FileTree;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/**
 * Debian machines whose process 1 is systemd, with systemd-networkd and systemd-resolved. They
 * share the host's kernel. Their only network is a bridge that has no link to the host's.
 */
final class SystemdMachines implements AutoCloseable {
    static final List<String> NAMES = List.of("machine-1", "machine-2", "machine-3");

    static final Path SCRIPTS =
            Path.of("src/test/resources/io/trireme/chaostests/nodes").toAbsolutePath();
    static final String SUBNET = "172.31.0.";
    static final String GATEWAY = SUBNET + 254;

    private final Path directory;
    private final RunningCommand lan;
    private final ExitHook atExit;
    private final Map<String, RunningCommand> boots = new ConcurrentHashMap<>();
    private final List<RunningCommand> lanPrograms = new CopyOnWriteArrayList<>();
    private volatile String subnet = SUBNET;

    private SystemdMachines(Path directory, RunningCommand lan) {
        this.directory = directory;
        this.lan = lan;
        this.atExit = new ExitHook(directory.toString(), this::remove);
    }

    /**
     * Creates the machines' network. No machine runs yet. The bridge has its own MAC address, or it
     * would change when a machine loses power.
     */
    static SystemdMachines open() throws IOException, InterruptedException {
        var machines =
                new SystemdMachines(
                        Files.createTempDirectory("trireme-systemd-"),
                        Programs.HOST.start(
                                "unshare",
                                "--net",
                                "sh",
                                "-ec",
                                """
                                ip link set lo up
                                ip link add lan address 02:00:00:00:00:fe up type bridge
                                ip address add $0/24 dev lan
                                echo connected
                                exec sleep infinity\
                                """,
                                GATEWAY));
        machines.atExit.register();
        if (machines.lan.awaitLine("connected"::equals, TestNamespace.LIMIT).isEmpty()) {
            throw new AssertionError(machines.lan.await(TestNamespace.LIMIT).describe());
        }
        return machines;
    }

    /** The root file system that {@code -Dsystemd.root} names. It is created if it is missing. */
    static Path requireDebian() throws IOException, InterruptedException {
        Path root =
                Path.of(System.getProperty("systemd.root", "../target/systemd-root"))
                        .toAbsolutePath();
        if (Files.notExists(root)) {
            Programs.HOST.output(SCRIPTS + "/systemd-root.sh", root.toString());
        }
        return root;
    }

    /** Boots a new machine from a copy of a root file system. */
    void create(String machine, Path debian) throws IOException, InterruptedException {
        createDisk(machine, debian);
        boot(machine);
    }

    void createDisk(String machine, Path debian) throws IOException, InterruptedException {
        Programs.HOST.output("cp", "-a", "--reflink=auto", debian + "/.", file(machine, "/") + "/");
        configureNetwork(machine);
    }

    private void configureNetwork(String machine) throws IOException {
        Files.writeString(
                file(machine, "/etc/systemd/network/lan.network"),
                """
                [Match]
                Name=eth0
                [Network]
                Address=%1$s/24
                Gateway=%2$s
                DNS=%2$s
                """
                        .formatted(presentAddress(machine), subnet + 254));
    }

    /**
     * Gives all machines addresses with this prefix from their next boot. The old gateway stays
     * reachable.
     */
    void moveTo(String prefix) throws IOException, InterruptedException {
        subnet = prefix;
        onLan().output("ip", "address", "add", prefix + "254/24", "dev", "lan");
        for (String machine : boots.keySet()) {
            configureNetwork(machine);
        }
    }

    String presentAddress(String machine) {
        return subnet + number(machine);
    }

    void cutPower(String machine) throws InterruptedException {
        ProcessHandle.of(boots.get(machine).pid()).ifPresent(ProcessHandle::destroy);
        boots.get(machine).await(TestNamespace.LIMIT);
    }

    /** Cuts a machine's power, and deletes its disk. */
    void destroy(String machine) throws IOException, InterruptedException {
        cutPower(machine);
        boots.remove(machine);
        FileTree.delete(file(machine, "/"));
    }

    /** Reboots a machine as its administrator does, and waits until all its units have started. */
    void reboot(String machine) throws IOException, InterruptedException {
        // The shutdown may end the command before it has returned, so its exit code says nothing.
        enter(machine).run("systemctl", "reboot");
        bootAfterShutdown(machine, TestNamespace.LIMIT.multipliedBy(2));
    }

    /** Does the firmware's part of a reboot that a machine begins by itself. */
    void bootAfterShutdown(String machine, Duration limit)
            throws IOException, InterruptedException {
        boots.get(machine).await(limit);
        boot(machine);
    }

    private void boot(String machine) throws IOException, InterruptedException {
        bootWithFailures(machine);
        type(machine, "systemctl is-system-running --wait || ! systemctl --failed")
                .requireSuccess();
    }

    /** Boots a machine until it has its network. Its other units may fail. */
    void bootWithFailures(String machine) throws IOException, InterruptedException {
        RunningCommand boot =
                Programs.HOST.start(
                        SCRIPTS + "/systemd-machine.sh",
                        file(machine, "/").toString(),
                        machine,
                        mac(machine),
                        String.valueOf(lan.pid()));
        boots.put(machine, boot);
        await().until(() ->
                !boot.alive()
                        || (findInit(machine).isPresent() && type(machine, "true").success()));
        if (!boot.alive()) {
            throw new AssertionError(boot.await(TestNamespace.LIMIT).describe());
        }
        type(machine, "systemctl start network-online.target").requireSuccess();
    }

    /** The host's path to a file on a machine's disk. */
    Path file(String machine, String absolutePath) {
        return directory.resolve(machine + absolutePath);
    }

    /** Runs a command line as root would type it, with kubectl as administrator. */
    Result type(String machine, String commandLine) throws IOException, InterruptedException {
        return enter(machine).run(asRoot(commandLine));
    }

    /** Like {@link #type}, for a command that may take long. */
    RunningCommand start(String machine, String commandLine) throws IOException {
        return enter(machine).start(asRoot(commandLine));
    }

    /** The shell words that run their next argument like {@link #type}, during this boot. */
    String remoteShell(String machine) {
        return String.join(" ", enter(machine).prefix()) + " " + String.join(" ", asRoot(""));
    }

    /** Runs the host's programs on the machines' network. */
    Programs onLan() {
        return Programs.inNetworkOf(lan.pid());
    }

    /**
     * Starts a program on the machines' network, with its own mounts. It ends with the machines,
     * and its children end with it.
     */
    RunningCommand startOnLan(String... command) throws IOException {
        var unshare = Stream.of("unshare", "--mount", "--pid", "--kill-child");
        RunningCommand program =
                onLan().start(Stream.concat(unshare, Stream.of(command)).toArray(String[]::new));
        lanPrograms.add(program);
        return program;
    }

    static String mac(String machine) {
        return "02:00:00:00:00:0" + number(machine);
    }

    static String address(String machine) {
        return SUBNET + number(machine);
    }

    private static String[] asRoot(String commandLine) {
        return new String[] {
            "systemd-run",
            "--pipe",
            "--wait",
            "--quiet",
            "--collect",
            "--expand-environment=no",
            "--setenv=HOME=/root",
            "--setenv=KUBECONFIG=/etc/trireme/admin.kubeconfig",
            "sh",
            "-ec",
            commandLine
        };
    }

    private Programs enter(String machine) {
        long init =
                findInit(machine).orElseThrow(() -> new AssertionError(machine + " is off")).pid();
        return new Programs(
                List.of("nsenter", "--all", "--target=" + init, "env", "-i", "PATH=/usr/bin"));
    }

    /** The script starts unshare, whose child becomes systemd. */
    private Optional<ProcessHandle> findInit(String machine) {
        return ProcessHandle.of(boots.get(machine).pid()).stream()
                .flatMap(ProcessHandle::children)
                .flatMap(ProcessHandle::children)
                .filter(process -> process.info().command().orElse("").endsWith("/systemd"))
                .findFirst();
    }

    private static int number(String machine) {
        return Integer.parseInt(machine.substring("machine-".length()));
    }

    /** Writes the journal of each running machine, for people to read after a failure. */
    void copyJournals(Path target) throws IOException, InterruptedException {
        Files.createDirectories(target);
        for (String machine : boots.keySet()) {
            if (findInit(machine).isPresent()) {
                Files.writeString(
                        target.resolve(machine + ".log"),
                        enter(machine).run("journalctl", "--output=short-precise").out());
            }
        }
    }

    private void remove() throws IOException, InterruptedException {
        lanPrograms.forEach(RunningCommand::close);
        for (RunningCommand boot : boots.values()) {
            if (boot.alive()) {
                ProcessHandle.of(boot.pid()).ifPresent(ProcessHandle::destroy);
            }
        }
        for (RunningCommand boot : boots.values()) {
            boot.await(TestNamespace.LIMIT);
        }
        lan.close();
        FileTree.delete(directory);
    }

    @Override
    public void close() throws IOException {
        try {
            remove();
            atExit.cancel();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while stopping the machines", e);
        }
    }
}
