package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.SystemdMachines.SCRIPTS;

import io.trireme.chaostests.cluster.RunningCommand;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * A cluster from the .deb that {@code -Dinstall.deb} names. One machine runs the server and Ceph,
 * and two workers have their own kernels.
 */
final class CephCluster implements AutoCloseable {
    static final String SERVER = "machine-1";
    private static final List<String> WORKERS = List.of("machine-2", "machine-3");

    private final SystemdMachines machines;
    private final Path debian;
    private final List<UmlMachine> workers;

    private CephCluster(SystemdMachines machines, Path debian) {
        this.machines = machines;
        this.debian = debian;
        this.workers =
                WORKERS.stream().map(name -> new UmlMachine(machines, debian, name)).toList();
    }

    /**
     * Creates the root file system that {@code -Dceph.root} names, if it is missing. No machine
     * runs yet.
     */
    static CephCluster open() throws IOException, InterruptedException {
        Path debian =
                Path.of(System.getProperty("ceph.root", "../target/ceph-root")).toAbsolutePath();
        if (Files.notExists(debian)) {
            try (var script = Programs.HOST.start(SCRIPTS + "/ceph-root.sh", debian.toString())) {
                script.await(Duration.ofMinutes(30)).requireSuccess();
            }
        }
        return new CephCluster(SystemdMachines.open(), debian);
    }

    void start() throws Exception {
        var _ = SystemdInstallIT.install(machines, List.of(SERVER), debian);
        // The workers' disks get the package and Ceph's configuration, but nothing of the cluster.
        Files.copy(SCRIPTS.resolve("ceph-start.sh"), machines.file(SERVER, "/root/ceph-start.sh"));
        succeed("sh /root/ceph-start.sh " + SystemdMachines.address(SERVER));
        SystemdInstallIT.atOnce(WORKERS, name -> worker(name).copyFrom(SERVER));
        String join =
                succeed("trireme init --no-agent --timeout=5m --set=backup-interval=0")
                        .lines()
                        .map(String::strip)
                        .filter(line -> line.startsWith("trireme join "))
                        .findFirst()
                        .orElseThrow();
        SystemdInstallIT.atOnce(
                WORKERS,
                name -> {
                    worker(name).boot();
                    worker(name)
                            .succeed(
                                    "systemctl start containerd; "
                                            + join
                                            + " --worker --timeout=5m --agent-arg=--disable=network,proxy,dns; sync");
                });
    }

    SystemdMachines machines() {
        return machines;
    }

    List<UmlMachine> workers() {
        return workers;
    }

    UmlMachine worker(String name) {
        return workers.get(WORKERS.indexOf(name));
    }

    /** Runs a script on the server's machine. */
    String succeed(String script) throws IOException, InterruptedException {
        return machines.type(SERVER, script).requireSuccess().out().strip();
    }

    void create(String manifest) throws IOException, InterruptedException {
        succeed("kubectl create -f - <<'END'\n" + manifest + "END");
    }

    /**
     * Starts a script at the gateway, which reaches the workers during a partition. The machines'
     * disks are in {@code /mnt}.
     */
    RunningCommand startAtGateway(String script) throws IOException {
        return machines.startOnLan(
                "sh",
                "-ec",
                "mount --bind \"$0\" \"$1/mnt\"; exec chroot \"$1\" sh -c \"$2\"",
                machines.file(SERVER, "/").getParent().toString(),
                debian.toString(),
                script);
    }

    /** Cuts a worker off from the server and from Ceph. */
    void partition(UmlMachine worker) throws IOException, InterruptedException {
        drop("ip saddr " + worker.address(), "ip daddr " + worker.address());
    }

    /** Cuts a worker off from the server, but not from Ceph. */
    void partitionFromApi(UmlMachine worker) throws IOException, InterruptedException {
        drop(
                "tcp dport 6443 ip saddr " + worker.address(),
                "tcp sport 6443 ip daddr " + worker.address());
    }

    private void drop(String incoming, String outgoing) throws IOException, InterruptedException {
        succeed(
                """
                nft 'table ip partition {
                  chain input { type filter hook input priority 0; %s drop; }
                  chain output { type filter hook output priority 0; %s drop; }
                }'\
                """
                        .formatted(incoming, outgoing));
    }

    void heal() throws IOException, InterruptedException {
        succeed("nft 'add table ip partition; delete table ip partition'");
    }

    /** Writes the journals and consoles, for people to read after a failure. */
    void copyLogs(Path target) throws IOException, InterruptedException {
        machines.copyJournals(target);
        for (UmlMachine worker : workers) {
            Files.write(target.resolve(worker.name() + "-console.log"), worker.console());
            Files.writeString(
                    target.resolve(worker.name() + ".log"),
                    worker.type("journalctl --output=short-precise").out());
        }
    }

    @Override
    public void close() throws IOException {
        machines.close();
    }
}
