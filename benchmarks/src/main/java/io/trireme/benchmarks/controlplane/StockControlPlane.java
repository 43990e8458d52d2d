package io.trireme.benchmarks.controlplane;

import io.trireme.benchmarks.etcd.EtcdMembers;
import io.trireme.benchmarks.load.BadArgumentException;
import io.trireme.chaostests.cluster.RunningCommand;
import io.trireme.chaostests.machines.ExitHook;
import io.trireme.chaostests.machines.FileTree;
import io.trireme.client.tls.TlsContexts;
import io.trireme.common.ports.FreePorts;
import io.trireme.config.pki.ClusterPki;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.random.RandomGenerator;

import javax.net.ssl.SSLContext;

/**
 * Three kube-apiservers, each on its own one of three etcd members, as kubeadm stacks them. Each
 * has a kube-scheduler and a kube-controller-manager.
 */
public final class StockControlPlane implements MeasuredControlPlane {
    private static final Duration START_LIMIT = Duration.ofMinutes(3);

    private static final int LOG_LINES = 10;
    private static final List<String> PROGRAMS =
            List.of("etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler");

    private final Path programs;
    private final Path directory;
    private final ClusterPki.ClientFiles admin;
    private final List<URI> apiServers = new ArrayList<>();
    private final Map<String, Integer> storePorts = new TreeMap<>();
    private final Map<String, Process> processes = new ConcurrentSkipListMap<>();
    private final ExitHook atExit;

    private StockControlPlane(Path programs, Path directory) {
        this.programs = programs;
        this.directory = directory;
        this.admin = ClusterPki.admin(directory.resolve("pki"));
        this.atExit = new ExitHook(directory.toString(), this::remove);
    }

    private static void requirePrograms(Path programs) {
        if (!Files.isDirectory(programs)) {
            throw new BadArgumentException("there is no directory " + programs);
        }
        for (String name : PROGRAMS) {
            if (!Files.isExecutable(programs.resolve(name))) {
                throw new BadArgumentException(
                        programs
                                + " has no "
                                + name
                                + "; conda-forge's kubernetes-server and etcd packages provide it");
            }
        }
    }

    /** The first line of each program's {@code --version}. */
    public static String versions(Path programs) throws IOException, InterruptedException {
        requirePrograms(programs);
        var versions = new StringJoiner("; ");
        for (String name : PROGRAMS) {
            var command = List.of(programs.resolve(name).toString(), "--version");
            try (var running = RunningCommand.start(command, Map.of(), "")) {
                String out = running.await(START_LIMIT).requireSuccess().out();
                versions.add(name + ": " + out.lines().findFirst().orElse("unknown"));
            }
        }
        return versions.toString();
    }

    /**
     * Starts all programs, and waits until they are ready.
     *
     * @param programs the directory with etcd and Kubernetes' three servers
     * @param parent gets a directory for data and logs
     */
    public static StockControlPlane start(Path programs, Path parent)
            throws IOException, InterruptedException {
        requirePrograms(programs);
        var stock =
                new StockControlPlane(programs, Files.createTempDirectory(parent, "kubernetes-"));
        stock.atExit.register();
        try {
            stock.startServers();
            stock.startLeaders();
            return stock;
        } catch (IOException | InterruptedException | RuntimeException e) {
            stock.close();
            throw e;
        }
    }

    private void startServers() throws IOException, InterruptedException {
        var etcd = EtcdMembers.prepare(programs.resolve("etcd"), directory);
        ClusterPki.openOrCreate(etcd.pki(), Instant.now()).issueAdmin();
        var ports = new FreePorts(RandomGenerator.getDefault());
        for (var member : etcd.commands().entrySet()) {
            run("etcd-" + member.getKey(), member.getValue());
        }
        for (String name : etcd.commands().keySet()) {
            int port = ports.next();
            String store = etcd.clientUrls().get(apiServers.size());
            storePorts.put(name, URI.create(store).getPort());
            run("kube-apiserver-" + name, apiServerCommand(etcd.pki(), name, port, store));
            apiServers.add(URI.create("https://127.0.0.1:" + port));
        }
        for (URI server : apiServers) {
            awaitOk(server, "/readyz");
        }
    }

    private List<String> apiServerCommand(Path pki, String name, int port, String store) {
        var etcdClient = ClusterPki.etcdClient(pki);
        return List.of(
                programs.resolve("kube-apiserver").toString(),
                "--bind-address=127.0.0.1",
                "--advertise-address=127.0.0.1",
                // The Service kubernetes may not have a loopback endpoint.
                "--endpoint-reconciler-type=none",
                "--secure-port=" + port,
                "--tls-cert-file=" + pki.resolve(name + "-apiserver.crt"),
                "--tls-private-key-file=" + pki.resolve(name + "-apiserver.key"),
                "--client-ca-file=" + admin.ca(),
                "--authorization-mode=Node,RBAC",
                "--enable-admission-plugins=NodeRestriction",
                "--etcd-servers=" + store,
                "--etcd-cafile=" + etcdClient.ca(),
                "--etcd-certfile=" + etcdClient.certificate(),
                "--etcd-keyfile=" + etcdClient.key(),
                "--service-account-issuer=https://kubernetes.default.svc",
                "--service-account-key-file=" + ClusterPki.tokenPublicKeys(pki),
                "--service-account-signing-key-file=" + ClusterPki.tokenKey(pki),
                "--service-cluster-ip-range=10.0.0.0/24");
    }

    /**
     * Starts a scheduler and a controller manager at each API server, and waits for their leaders.
     */
    private void startLeaders() throws IOException, InterruptedException {
        for (int i = 0; i < apiServers.size(); i++) {
            Path kubeconfig =
                    Files.writeString(
                            directory.resolve(i + ".kubeconfig"), kubeconfig(apiServers.get(i)));
            runElected("kube-scheduler", i, kubeconfig);
            runElected(
                    "kube-controller-manager",
                    i,
                    kubeconfig,
                    "--root-ca-file=" + admin.ca(),
                    "--service-account-private-key-file=" + ClusterPki.tokenKey(pki()),
                    // The nodes have no kubelets.
                    "--node-monitor-grace-period=12h");
        }
        for (String lease : List.of("kube-scheduler", "kube-controller-manager")) {
            awaitOk(
                    apiServers.getFirst(),
                    "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/" + lease);
        }
    }

    /** Runs a program that elects a leader, with the client rate limit lifted. */
    private void runElected(String program, int number, Path kubeconfig, String... options)
            throws IOException {
        var command =
                new ArrayList<>(
                        List.of(
                                programs.resolve(program).toString(),
                                "--kubeconfig=" + kubeconfig,
                                "--secure-port=0",
                                // A leader that misses a renewal under load would exit.
                                "--leader-elect-lease-duration=120s",
                                "--leader-elect-renew-deadline=100s",
                                "--kube-api-qps=100000",
                                "--kube-api-burst=100000"));
        command.addAll(List.of(options));
        run(program + "-" + number, command);
    }

    /** Its paths are relative to the file. */
    private static String kubeconfig(URI server) {
        return """
        apiVersion: v1
        kind: Config
        clusters: [{name: stock, cluster: {server: "%s", certificate-authority: pki/ca.crt}}]
        users: [{name: admin, user: {client-certificate: pki/admin.crt, client-key: pki/admin.key}}]
        contexts: [{name: stock, context: {cluster: stock, user: admin}}]
        current-context: stock
        """
                .formatted(server);
    }

    /**
     * Each program gets a session, as Trireme's servers do. Linux's autogroups share CPU time among
     * sessions, so the client must not be in theirs.
     */
    private void run(String name, List<String> program) throws IOException {
        var command = new ArrayList<>(List.of("setsid"));
        command.addAll(program);
        processes.put(
                name,
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(log(name).toFile())
                        .start());
    }

    private Path log(String name) {
        return directory.resolve(name + ".log");
    }

    private void requireAlive() throws IOException {
        for (var process : processes.entrySet()) {
            if (!process.getValue().isAlive()) {
                List<String> lines = Files.readAllLines(log(process.getKey()));
                var last = lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size());
                throw new IOException(
                        process.getKey() + " has exited:\n" + String.join("\n", last));
            }
        }
    }

    @Override
    public List<URI> apiServers() {
        return List.copyOf(apiServers);
    }

    @Override
    public SSLContext adminTls() {
        return TlsContexts.mutual(admin.ca(), admin.certificate(), admin.key());
    }

    @Override
    public Path pki() {
        return admin.ca().getParent();
    }

    @Override
    public Map<String, Integer> storePorts() {
        return new TreeMap<>(storePorts);
    }

    @Override
    public List<ProcessHandle> processes() throws IOException {
        requireAlive();
        return processes.values().stream().map(Process::toHandle).toList();
    }

    private void remove() throws IOException {
        processes.values().forEach(Process::destroyForcibly);
        processes.values().forEach(process -> process.onExit().join());
        FileTree.delete(directory);
    }

    @Override
    public void close() throws IOException {
        remove();
        atExit.cancel();
    }
}
