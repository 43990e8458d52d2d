package io.trireme.machine.localnodes;

import io.trireme.common.io.Durable;
import io.trireme.config.CommandHint;
import io.trireme.config.admin.RejectedException;
import io.trireme.machine.cluster.AddressPlan;
import io.trireme.machine.cluster.ClusterProcesses;
import io.trireme.machine.cluster.LocalCluster;
import io.trireme.machine.localnodes.ProcessStarter.Placement;
import io.trireme.node.linux.Commands;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** One real node of a local cluster: its namespaces, its containerd and its agent. */
final class LocalNode {
    private static final String SOCKET = "/run/containerd/containerd.sock";
    private static final String BOOTED = "/run/trireme/booted";
    private static final String IMAGES_IMPORTED = "/run/trireme/images-imported";
    private static final String TOKEN = "/run/trireme/bootstrap-token";
    private static final Duration IMPORT_LIMIT = Duration.ofMinutes(10);

    private final LocalCluster cluster;
    private final String name;
    private final Cgroup cgroup;
    private final ProcessStarter starter;
    private final NodeFiles files;

    LocalNode(LocalCluster cluster, String name, Cgroup cgroup, ProcessStarter starter) {
        this.cluster = cluster;
        this.name = name;
        this.cgroup = cgroup;
        this.starter = starter;
        this.files = new NodeFiles(cluster, name);
    }

    String name() {
        return name;
    }

    /** Creates the node's namespaces and starts its init, unless that runs. */
    void boot() throws IOException, InterruptedException {
        var running = starter.findAndReport(name);
        ProcessHandle init = running.isPresent() ? running.get() : startInit();
        starter.await(name, () -> Files.exists(Path.of("/proc/" + init.pid() + "/root" + BOOTED)));
        // The node's cgroup has become the root of its cgroup namespace. With cgroup v2 it must be
        // empty before pods can use controllers.
        daemons().create().add(init);
        cgroup.delegateControllers();
    }

    private ProcessHandle startInit() throws IOException, InterruptedException {
        powerOff();
        files.write();
        var command =
                new ArrayList<>(
                        List.of(
                                "unshare",
                                "--mount",
                                "--propagation=private",
                                "--mount-proc",
                                "--uts",
                                "--ipc",
                                "--net",
                                "--cgroup",
                                "bash",
                                files.init().toString(),
                                name,
                                Prerequisites.cniDirectory().toString(),
                                cluster.folder().toString()));
        command.addAll(programDirectories());
        return starter.start(name, Placement.asInit(cgroup.create()), command);
    }

    /** These must be visible on the node even if they are below its own /tmp, /opt or /var/lib. */
    private Set<String> programDirectories() {
        var directories = new TreeSet<String>();
        directories.add(cluster.launcher().getParent().toString());
        directories.add(System.getProperty("java.home"));
        for (String program : List.of("containerd", "ctr", "runc")) {
            directories.add(Prerequisites.program(program).getParent().toString());
        }
        return directories;
    }

    /** Kills all of the node's processes, which also ends its namespaces and mounts. */
    void powerOff() throws IOException, InterruptedException {
        cgroup.destroy();
    }

    Namespaces namespaces() throws IOException {
        return Namespaces.of(require(name));
    }

    /** The agent notices a change, so the uplink can be switched while the node runs. */
    void writeResolvConf() throws IOException {
        Durable.write(namespaces().file("/etc/resolv.conf"), files.resolvConf());
    }

    void startContainerd() throws IOException, InterruptedException {
        starter.ensure(
                ClusterProcesses.containerdOf(name),
                Placement.onNode(daemons(), namespaces()),
                List.of("containerd", "--config", files.containerdConfiguration().toString()));
    }

    /** Waits for containerd, and imports the archives once after each boot. */
    void importOnce(List<Path> archives) throws IOException, InterruptedException {
        Path socket = namespaces().file(SOCKET);
        starter.await(ClusterProcesses.containerdOf(name), () -> accepts(socket));
        Path mark = namespaces().file(IMAGES_IMPORTED);
        if (Files.notExists(mark)) {
            for (Path archive : archives) {
                importArchive(archive);
            }
            Files.createFile(mark);
        }
    }

    private static boolean accepts(Path socket) {
        try (var _ = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /**
     * @param archive in the cluster's directory, which the node sees at the same path
     */
    void importArchive(Path archive) throws IOException, InterruptedException {
        String ctr = Prerequisites.program("ctr").toString();
        new Commands(namespaces().enterAll())
                .run(
                        List.of(
                                ctr,
                                "--address",
                                SOCKET,
                                "--namespace",
                                "k8s.io",
                                "images",
                                "import",
                                archive.toString()),
                        "",
                        IMPORT_LIMIT);
    }

    void requireContainerd() throws IOException {
        require(ClusterProcesses.containerdOf(name));
    }

    /** The token of the last agent since the node's boot. */
    Optional<String> findToken() throws IOException {
        Path file = namespaces().file(TOKEN);
        return Files.exists(file) ? Optional.of(Files.readString(file)) : Optional.empty();
    }

    void startAgent(String token, String caHash) throws IOException, InterruptedException {
        Path tokenFile = namespaces().file(TOKEN);
        Files.writeString(tokenFile, "");
        Files.setAttribute(tokenFile, "unix:mode", 0b110_000_000);
        Files.writeString(tokenFile, token);
        linkRegistryConfig();
        var addresses = new AddressPlan(cluster.layout());
        String servers =
                cluster.layout().servers().stream()
                        .map(server -> "https://" + addresses.api(server))
                        .collect(Collectors.joining(","));
        starter.start(
                ClusterProcesses.agentOf(name),
                Placement.onNode(daemons(), namespaces()),
                List.of(
                        cluster.launcherOf(name).toString(),
                        "agent",
                        "--server=" + servers,
                        "--token-file=" + TOKEN,
                        "--ca-hash=" + caHash,
                        "--data-dir=" + NodeFiles.AGENT_DATA,
                        "--node-name=" + name,
                        // The node shares the machine's disk and memory, and cannot pull its images
                        // again.
                        "--eviction-hard=",
                        "--image-gc-high-threshold=100",
                        "--node-ip=" + addresses.node(name),
                        "--cluster-dns=" + AddressPlan.DNS_SERVICE));
    }

    /** Links the cluster's registries.yaml to the path where an agent reads it by default. */
    private void linkRegistryConfig() throws IOException {
        Path link = namespaces().file("/etc/trireme/registries.yaml");
        if (Files.notExists(link, LinkOption.NOFOLLOW_LINKS)) {
            Files.createDirectories(link.getParent());
            Files.createSymbolicLink(link, cluster.folder().resolve("registries.yaml"));
        }
    }

    private Cgroup daemons() {
        return cgroup.child("system");
    }

    private ProcessHandle require(String process) throws IOException {
        return cluster.processes()
                .find(process)
                .orElseThrow(() ->
                        new RejectedException(
                                process
                                        + " is not running; start it with: sudo "
                                        + CommandHint.of("up", cluster.folder())));
    }
}
