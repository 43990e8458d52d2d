package io.trireme.machine.install;

import com.sun.security.auth.module.UnixSystem;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeCondition;
import io.trireme.api.names.IpRange;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.config.ServerConfig;
import io.trireme.config.admin.RejectedException;
import io.trireme.config.pki.AdminKubeconfig;
import io.trireme.config.pki.ClusterPki;
import io.trireme.config.wait.NotYetException;
import io.trireme.config.wait.Wait;
import io.trireme.node.agent.AgentAccess;
import io.trireme.node.agent.AgentConfig;
import io.trireme.node.agent.BootstrapToken;
import io.trireme.operations.join.ClusterTokens;
import io.trireme.operations.join.JoinClient;
import io.trireme.operations.join.KubeconfigText;
import io.trireme.protection.backup.BackupDirectory;

import java.io.Closeable;
import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** This machine, locked against a second command, with the steps that the commands share. */
public final class Machine implements AutoCloseable {
    private final MachineFiles files;
    private final Path launcher;
    private final Services services;
    private final Waiter waiter;
    private final Function<List<String>, AgentConfig> agentParser;
    private final Output output;
    private final InstantSource clock;
    private final Closeable lock;

    /** The receiver of a command's lines. */
    public interface Output {
        /** A step or a warning. */
        void progress(String line);

        /** A plan or an outcome, which a script may read. */
        default void result(String line) {
            progress(line);
        }
    }

    /** The parts of the operating system that the commands use. */
    record Host(MachineFiles files, Path launcher, Services services, Closeable lock) {}

    Machine(
            Host host,
            Function<List<String>, AgentConfig> agentParser,
            Output output,
            Duration timeout,
            InstantSource clock) {
        this.files = host.files();
        this.launcher = host.launcher();
        this.services = host.services();
        this.waiter = new Waiter(services, timeout);
        this.agentParser = agentParser;
        this.output = output;
        this.clock = clock;
        this.lock = host.lock();
    }

    /**
     * @param agentParser reads the arguments of {@code trireme agent}
     * @param timeout for all waits of the command together
     * @throws RejectedException unless the user is root on Linux
     */
    public static Machine open(
            Function<List<String>, AgentConfig> agentParser,
            Output output,
            Duration timeout,
            InstantSource clock)
            throws IOException {
        if (!System.getProperty("os.name").equals("Linux")) {
            throw new RejectedException(
                    "this command needs Linux; `trireme up` runs a local cluster");
        }
        if (new UnixSystem().getUid() != 0) {
            throw new RejectedException("this command needs root; run it with sudo");
        }
        var lock =
                FileChannel.open(
                        Path.of("/run/trireme-install.lock"),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE);
        if (lock.tryLock() == null) {
            lock.close();
            throw new IOException(
                    "another `trireme init`, `join` or `leave` is running on this machine");
        }
        MachineFiles files = MachineFiles.SYSTEM;
        Path launcher = InstalledServices.launcher();
        Services services = new InstalledServices(files).services();
        return new Machine(
                new Host(files, launcher, services, lock), agentParser, output, timeout, clock);
    }

    MachineFiles files() {
        return files;
    }

    Services services() {
        return services;
    }

    Waiter waiter() {
        return waiter;
    }

    Instant now() {
        return clock.instant();
    }

    void report(String line) {
        output.progress(line);
    }

    void result(String line) {
        output.result(line);
    }

    Optional<ServerConfig> findServer() {
        return Optional.of(files.serverConfig())
                .filter(Files::exists)
                .map(file -> ServerConfig.load(file, List.of()));
    }

    /** The agent's configuration without its address, which the machine may have lost. */
    Optional<AgentConfig> findAgent() throws IOException {
        return findAgent(files, agentParser);
    }

    static Optional<AgentConfig> findAgent(
            MachineFiles files, Function<List<String>, AgentConfig> agentParser)
            throws IOException {
        if (!Files.exists(files.agentEnv())) {
            return Optional.empty();
        }
        var arguments =
                AgentEnv.read(files).withAddress("127.0.0.1").arguments(files).stream()
                        .map(word -> word.startsWith("--node-ip=") ? "--node-ip=127.0.0.1" : word)
                        .toList();
        return Optional.of(agentParser.apply(arguments));
    }

    /**
     * Runs the checks that need no cluster. The caller adds its own, and requires that all pass.
     */
    Preflight check(Optional<ServerConfig> server, Optional<AgentEnv> agent)
            throws IOException, InterruptedException {
        var checks = new Preflight(output::progress);
        checks.checkClock(now(), Files.getLastModifiedTime(launcher).toInstant());
        if (!files.isInstalled()) {
            checks.checkStopped(services);
        }
        if (server.isPresent() && !services.isRunning(Service.SERVER)) {
            files.findLinkProblem().ifPresent(checks::fail);
            checks.checkFiles(server.get());
            checks.checkPorts(server.get());
            checks.checkProxy(server.get().apiForClients(), System.getenv());
            server.get().virtualIp().address().ifPresent(checks::checkVirtualIp);
            checks.checkFsync(server.get().dataDir());
        }
        if (agent.isPresent() && !services.isRunning(Service.AGENT)) {
            AgentConfig config = agentParser.apply(agent.get().arguments(files));
            var node = new NodePreflight(checks);
            node.check(config, HostFirewall.of(server), !Files.exists(files.agentEnv()));
            server.ifPresent(
                    own -> node.checkWireGuard(own.network().podNetwork(), config.disabled()));
        }
        return checks;
    }

    /**
     * Issues the certificates from the shared secrets in pki-dir, then writes the configuration.
     */
    void configureServer(MachineSpec spec, ServerSettings settings, List<String> sharedNames)
            throws IOException {
        ServerConfig config = settings.validate();
        var serviceAddresses =
                Stream.of(config.serviceCidr().split(","))
                        .flatMap(text -> IpRange.find(text.strip()).stream())
                        .map(range -> range.masked().nth(BigInteger.ONE).canonical())
                        .toList();
        var names =
                Stream.of(
                                List.of(
                                        spec.address(),
                                        config.apiAdvertise().host(),
                                        config.apiForClients().host()),
                                serviceAddresses,
                                spec.names(),
                                sharedNames)
                        .flatMap(List::stream)
                        .distinct()
                        .toList();
        ClusterPki.issueMachine(files.pki(), spec.name(), names, now());
        MachineFiles.write(files.serverConfig(), settings.text());
    }

    /** Restarts the server and waits until it is ready, then the agent. Either may be absent. */
    public void restart() throws IOException, InterruptedException {
        Optional<ServerConfig> server = findServer();
        if (server.isPresent()) {
            services.restart(Service.SERVER);
            waiter.watch(Service.SERVER);
            try (var admin = adminOf(server.get())) {
                awaitServer(server.get(), admin);
            }
        }
        if (Files.exists(files.agentEnv())) {
            services.restart(Service.AGENT);
            report("Restarted the agent.");
        }
    }

    void start(Service service) throws IOException, InterruptedException {
        if (!files.isRunnerEnabled() && !files.isRunnerMasked()) {
            services.enableRunner();
        }
        services.start(service);
        waiter.watch(service);
    }

    /** Waits until the server is ready, and writes or renews the administrator's kubeconfig. */
    void awaitServer(ServerConfig server, JoinClient admin)
            throws IOException, InterruptedException {
        waiter.until("the server to be ready", admin::requireReady);
        if (server.virtualIp().ip().isPresent()) {
            try (var viaVirtualIp =
                    JoinClient.asAdmin(
                            List.of(JoinClient.url(server.apiForClients())), server.pkiDir())) {
                waiter.until(
                        "a server to hold the virtual IP, which no other machine may use",
                        viaVirtualIp::requireReady);
            }
        }
        var client = ClusterPki.admin(server.pkiDir());
        if (Files.exists(files.adminKubeconfig())) {
            if (!new AdminKubeconfig(files.adminKubeconfig(), client).renew()) {
                report(
                        "warning: "
                                + files.adminKubeconfig()
                                + " has other users or clusters, and is not renewed");
            }
        } else {
            var kubeconfig =
                    new KubeconfigText(
                            "https://" + server.apiForClients(), Files.readAllBytes(client.ca()));
            MachineFiles.write(
                    files.adminKubeconfig(),
                    kubeconfig.withCertificate(
                            "trireme-admin",
                            Files.readAllBytes(client.certificate()),
                            Files.readAllBytes(client.key())));
        }
        result("Server " + server.name() + " is ready.");
    }

    static JoinClient adminOf(ServerConfig server) throws IOException {
        return JoinClient.asAdmin(
                List.of(JoinClient.url(server.apiBind().reachedHere())), server.pkiDir());
    }

    /**
     * Starts a server's node with a token for its name, because after a restore its Node exists.
     */
    void startServersNode(AgentEnv env, String name) throws IOException, InterruptedException {
        ServerConfig server = findServer().orElseThrow();
        try (var admin = adminOf(server)) {
            var tokens = new ClusterTokens(admin.api(), server.pkiDir());
            var expiration = Optional.of(now().plus(Duration.ofHours(1)));
            BootstrapToken token =
                    waiter.get("a token", () -> tokens.create(false, expiration, Optional.of(name)))
                            .bootstrap();
            startNode(env, token);
            waiter.until("a token's deletion", () -> ClusterTokens.revoke(admin.api(), token.id()));
        }
    }

    /** Starts the agent, and waits until its node is Ready and can serve logs. */
    void startNode(AgentEnv env, BootstrapToken token) throws IOException, InterruptedException {
        MachineFiles.write(files.agentToken(), token.text() + "\n");
        if (!Files.exists(files.agentEnv())) {
            MachineFiles.write(files.agentEnv(), env.text());
        }
        start(Service.AGENT);
        AgentConfig agent = findAgent().orElseThrow();
        var access = new AgentAccess(agent.dataDirectory(), agent.nodeName());
        URI through = URI.create(env.servers());
        try {
            awaitNode(agent, access, through);
        } catch (ApiClientException e) {
            // The certificate of a dropped CA gets 401, or 403 if the client does not even offer
            // it.
            if (e.code() != 401 && !e.isForbidden()) {
                throw e;
            }
            rejoin(agent, access);
            awaitNode(agent, access, through);
        }
        Optional<ServerConfig> server = findServer();
        if (server.isPresent() && agent.runs(AgentConfig.Part.KUBELET)) {
            try (var admin = adminOf(server.get())) {
                waiter.until(
                        "the node's role",
                        () -> labelAsControlPlane(admin.api(), agent.nodeName()));
            }
        }
        Files.delete(files.agentToken());
        result(
                "Node "
                        + agent.nodeName()
                        + (needsOtherNetwork(agent)
                                ? " has joined, and becomes Ready once it has a CNI plugin."
                                : " is Ready."));
    }

    private void awaitNode(AgentConfig agent, AgentAccess access, URI through)
            throws IOException, InterruptedException {
        var tls =
                waiter.get(
                        "the node's certificate",
                        () ->
                                access.findUnexpiredTls(now())
                                        .orElseThrow(() ->
                                                new NotYetException("the agent has no valid one")));
        var servers =
                Stream.concat(Stream.of(through), serversOf(agent).stream()).distinct().toList();
        try (var node = new JoinClient(servers, tls)) {
            waiter.until(
                    "the node",
                    () -> {
                        acceptHistory(node, access);
                        requireNode(node, agent, access);
                    });
        }
    }

    /** A repeated command is the operator's consent to a store that the agent would not follow. */
    private void acceptHistory(JoinClient node, AgentAccess access)
            throws IOException, InterruptedException {
        var other = access.findOtherHistory(node.api());
        if (other.isPresent()) {
            report(
                    "The store of cluster "
                            + other.get().clusterId()
                            + " does not continue what this node had seen. The node follows it now, and stops the pods that are not in it.");
            services.remove(Service.AGENT);
            try {
                access.acceptHistory(other.get());
            } finally {
                start(Service.AGENT);
            }
        }
    }

    /**
     * Restarts the agent without its certificate, so that it joins at once or exits with the cause.
     */
    private void rejoin(AgentConfig agent, AgentAccess access)
            throws IOException, InterruptedException {
        report("The node's certificate was revoked, or its CA was dropped; joining again.");
        services.remove(Service.AGENT);
        try (var node = new JoinClient(serversOf(agent), access.findTls().orElseThrow())) {
            // The agent may just have used the token by itself.
            if (node.isRejected()) {
                access.deleteClientCertificate();
            }
        } finally {
            start(Service.AGENT);
        }
    }

    /** Cloud controller managers select this label. A node may not set it on itself. */
    private static void labelAsControlPlane(ApiClient admin, String node)
            throws InterruptedException {
        var labels = Map.of("node-role.kubernetes.io/control-plane", "");
        var _ =
                admin.resource(Node.class)
                        .patch(
                                ObjectKey.clusterScoped(node),
                                PatchType.MERGE,
                                Map.of("metadata", Map.of("labels", labels)));
    }

    private static boolean needsOtherNetwork(AgentConfig agent) {
        return !agent.runs(AgentConfig.Part.NETWORK);
    }

    private static void requireNode(JoinClient node, AgentConfig agent, AgentAccess access)
            throws IOException, InterruptedException {
        if (!agent.runs(AgentConfig.Part.KUBELET)) {
            node.requireAuthenticated();
            node.requireReady();
            return;
        }
        List<NodeCondition> conditions =
                node
                        .api()
                        .resource(Node.class)
                        .find("", agent.nodeName())
                        .map(Node::getStatus)
                        .stream()
                        .flatMap(status -> status.getConditions().stream())
                        .toList();
        NodeCondition ready =
                conditions.stream()
                        .filter(condition -> condition.getType().equals("Ready"))
                        .findAny()
                        .orElseThrow(() -> new NotYetException("it has not registered"));
        if (!ready.getStatus().equals("True") && !needsOtherNetwork(agent)) {
            // Ready only says that the runtime has no network, and not why.
            NodeCondition cause =
                    conditions.stream()
                            .filter(one ->
                                    one.getType().equals("NetworkUnavailable")
                                            && one.getStatus().equals("True"))
                            .findAny()
                            .orElse(ready);
            throw new NotYetException("it is not Ready: " + cause.getMessage());
        }
        if (!access.hasServingCertificate()) {
            throw new NotYetException("it has no serving certificate; see `kubectl get csr`");
        }
    }

    public static List<URI> serversOf(AgentConfig agent) throws IOException {
        var known = new AgentAccess(agent.dataDirectory(), agent.nodeName()).knownServers();
        return Stream.concat(agent.join().servers().stream(), known.stream()).distinct().toList();
    }

    /**
     * Runs an installation, and removes everything if it fails on a machine that had nothing.
     *
     * @param leaveCluster undoes what the installation did in the cluster. If it fails, all stays
     */
    <T> T install(
            InstallRecord record, Wait.Attempt<T, IOException> steps, Waiter.Action leaveCluster)
            throws IOException, InterruptedException {
        boolean isNew = record.isNew(files);
        boolean hadBackups = Files.exists(files.backups());
        Instant start = now();
        boolean hadAuditLog = MachineFiles.hasContent(files.audit());
        record.write(files);
        try {
            T result = steps.run();
            result(services.describe());
            return result;
        } catch (IOException | RuntimeException e) {
            String kept =
                    "The machine keeps its state: run this command again, or `trireme leave`.";
            try {
                if (isNew) {
                    leaveCluster.run();
                    if (hadAuditLog) {
                        Path aside = Path.of(files.audit() + "-" + now().getEpochSecond());
                        report(
                                "Kept the earlier audit log in "
                                        + Files.move(files.audit(), aside)
                                        + ".");
                    }
                    Optional<ServerConfig> server = findServer();
                    wipe(false, Optional.empty());
                    // Its first backup would be the newest one there, and may have lost its key.
                    if (server.isPresent()) {
                        new BackupDirectory(server.get()).deleteIfAllSince(start);
                    }
                    if (!hadBackups) {
                        MachineFiles.delete(files.backups());
                        MachineFiles.deleteIfEmpty(files.serverState());
                    }
                }
                report(isNew ? "Removed all that this command had set up." : kept);
            } catch (IOException | RuntimeException second) {
                report("Cannot undo the failed installation: " + second.getMessage() + "\n" + kept);
            }
            throw e;
        }
    }

    void wipe(boolean force, Optional<KeptState> kept) throws IOException, InterruptedException {
        new MachineCleanup(files, services, output::progress).run(findAgent(), force, kept);
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
