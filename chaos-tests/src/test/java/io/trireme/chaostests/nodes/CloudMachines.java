package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.SystemdMachines.NAMES;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * {@link SystemdMachines} with a cloud image, a web server with packages, and an operator who has
 * unpacked the .deb of {@code -Dinstall.deb} and run {@code trireme prepare}.
 */
final class CloudMachines implements BeforeEachCallback, AfterEachCallback {
    static final String URL = "http://" + SystemdMachines.GATEWAY;
    static final String WORKER = "machine-4";
    static final Duration LIMIT = Duration.ofMinutes(12);

    /** The machines share the host's disk, which may be nearly full. */
    static final String NO_EVICTION =
            "agent-arg: [--eviction-hard=, --image-gc-high-threshold=100]";

    private SystemdMachines machines;
    private Path image;
    private Path work;

    @Override
    public void beforeEach(ExtensionContext test) throws Exception {
        work = Files.createTempDirectory("trireme-cloud-");
        machines = SystemdMachines.open();
        String deb = System.getProperty("install.deb");
        assertNotNull(deb, "run `./trireme package deb`, and pass its file as -Dinstall.deb");
        Path built =
                Path.of(
                                System.getProperty("systemd.root", "../target/systemd-root")
                                        + "-unattended")
                        .toAbsolutePath();
        if (Files.notExists(built)) {
            try (var script =
                    Programs.HOST.start(
                            SystemdMachines.SCRIPTS + "/unattended-root.sh",
                            built.toString(),
                            URL)) {
                script.await(LIMIT).requireSuccess();
            }
        }
        Programs.HOST.output("cp", "-rs", built + "/mirror", work + "/www");
        Files.createSymbolicLink(work.resolve("www/trireme.deb"), Path.of(deb).toAbsolutePath());
        var _ = machines.startOnLan("busybox", "httpd", "-f", "-h", work + "/www");
        Programs.HOST.output("dpkg-deb", "-x", deb, work.toString());
        image = built.resolve("root");
        Programs.HOST.output(
                packaged("bin/trireme").toString(),
                "prepare",
                work + "/secrets",
                "--api-address=" + SystemdMachines.address("machine-3"));
    }

    @Override
    public void afterEach(ExtensionContext test) throws Exception {
        try (var running = machines) {
            if (running != null) {
                running.copyJournals(
                        Path.of("target", "systemd-logs", test.getRequiredTestMethod().getName()));
            }
        } finally {
            Programs.HOST.output("rm", "-r", work.toString());
        }
    }

    SystemdMachines machines() {
        return machines;
    }

    Path work() {
        return work;
    }

    Path packaged(String file) {
        return work.resolve("opt/trireme").resolve(file);
    }

    /** Creates a machine that is off, with user data for cloud-init's NoCloud source. */
    void createDisk(String machine, String userData) throws IOException, InterruptedException {
        machines.createDisk(machine, image);
        write(machine, "/etc/containerd/config.toml", SystemdInstallIT.CONTAINERD);
        write(machine, "/var/lib/cloud/seed/nocloud/user-data", userData);
        write(
                machine,
                "/var/lib/cloud/seed/nocloud/meta-data",
                "instance-id: %1$s\nlocal-hostname: %1$s\n".formatted(machine));
    }

    void write(String machine, String file, String text) throws IOException {
        Path path = machines.file(machine, file);
        Files.createDirectories(path.getParent());
        Files.writeString(path, text);
    }

    /** Runs a command line that must succeed, and returns its output. */
    String type(String machine, String commandLine) throws IOException, InterruptedException {
        try (var command = machines.start(machine, commandLine)) {
            return command.await(LIMIT).requireSuccess().out().strip();
        }
    }

    void awaitCloudInit(String machine) throws IOException, InterruptedException {
        var _ =
                type(
                        machine,
                        "systemctl start cloud-init.target; cloud-init status --long || ! tail -n 40 /var/log/cloud-init-output.log");
    }

    /** Runs {@code trireme check} with the prepared kubeconfig, outside the machines. */
    void check() throws IOException, InterruptedException {
        machines.onLan()
                .output(
                        packaged("bin/trireme").toString(),
                        "check",
                        "--timeout=5m",
                        "--kubeconfig=" + work + "/secrets/admin.kubeconfig");
    }

    /**
     * Saves the recovery key with the prepared kubeconfig, outside the machines, and returns it.
     */
    String saveRecoveryKey() throws IOException, InterruptedException {
        Path file = work.resolve("secrets/recovery.key");
        machines.onLan()
                .output(
                        packaged("bin/trireme").toString(),
                        "secrets",
                        "save-recovery-key",
                        file.toString(),
                        "--kubeconfig=" + work + "/secrets/admin.kubeconfig");
        return Files.readString(file);
    }

    /**
     * Requires three voters and these nodes, as one server sees them, and returns its cluster's id.
     */
    String requireCluster(String server, int nodes) throws IOException, InterruptedException {
        JsonNode members =
                JsonMapper.shared()
                        .readTree(type(server, "kubectl get --raw /trireme/v1/members"))
                        .path("members");
        assertEquals(
                NAMES,
                members.valueStream()
                        .filter(one -> !one.path("role").asString().equals("learner"))
                        .map(one -> one.path("name").asString())
                        .sorted()
                        .toList());
        assertEquals(
                nodes,
                type(server, "kubectl wait --for=condition=Ready --timeout=3m nodes --all")
                        .lines()
                        .count());
        return type(server, "grep ^cluster-id: /etc/trireme/server.yaml");
    }
}
