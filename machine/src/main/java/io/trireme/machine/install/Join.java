package io.trireme.machine.install;

import io.trireme.client.ApiClientException;
import io.trireme.config.ConfigException;
import io.trireme.config.HostPort;
import io.trireme.config.RunningBuild;
import io.trireme.config.ServerConfig;
import io.trireme.config.pki.RetiredKey;
import io.trireme.config.pki.SharedSecrets;
import io.trireme.config.stored.ConfiguredFiles;
import io.trireme.config.wait.NotYetException;
import io.trireme.node.agent.AgentAccess;
import io.trireme.node.agent.AgentConfig;
import io.trireme.node.agent.AgentConfigException;
import io.trireme.operations.join.JoinApi;
import io.trireme.operations.join.JoinApi.ServerSetup;
import io.trireme.operations.join.JoinClient;
import io.trireme.operations.join.JoinToken;
import io.trireme.operations.settings.CopyFiles;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

import javax.net.ssl.SSLContext;

/** {@code trireme join}: this machine becomes a server, a node or both in an existing cluster. */
public final class Join {
    private static final Duration UNDO_TIMEOUT = Duration.ofSeconds(60);

    private final Machine machine;
    private final MachineSpec spec;
    private final HostPort through;
    private final JoinToken token;
    private final boolean addressChosen;

    /** Whether the cluster may have this machine as a member because of this run. */
    private boolean askedToAdd;

    /** Whether the Node is older than this run, which then must not delete it. */
    private boolean nodeExisted;

    private boolean unattended;

    /**
     * @param through a server of the cluster, or a load balancer
     * @param addressChosen whether the user gave the machine's address
     */
    public Join(
            Machine machine,
            MachineSpec spec,
            HostPort through,
            JoinToken token,
            boolean addressChosen) {
        this.machine = machine;
        this.spec = spec;
        this.through = through;
        this.token = token;
        this.addressChosen = addressChosen;
    }

    /** Marks the machine as one whose user data may hold the token or the secrets file. */
    public Join unattended() {
        unattended = true;
        return this;
    }

    /** Checks the cluster, the token and the machine, and describes what {@link #run} would do. */
    public String plan() throws IOException, InterruptedException {
        if (addsAgent()) {
            return new AddedAgent(machine, spec, token.caHash()).plan();
        }
        requireSuitableToken();
        boolean resuming = !installRecord().isNew(machine.files());
        if (resuming && isConfigured()) {
            return "%s is already set up, and would start its services with the cluster at %s."
                    .formatted(spec.name(), through);
        }
        var _ = prepare(resuming);
        String server = spec.agent() ? "a server and a node" : "a server";
        return "%s (%s) would join the cluster at %s as %s."
                .formatted(
                        spec.name(), spec.address(), through, spec.server() ? server : "a worker");
    }

    public void run() throws IOException, InterruptedException {
        if (addsAgent()) {
            new AddedAgent(machine, spec, token.caHash()).run();
            return;
        }
        requireSuitableToken();
        InstallRecord record = installRecord();
        boolean resuming = !record.isNew(machine.files());
        boolean configured = resuming && isConfigured();
        if (configured && !spec.server()) {
            updateWorker();
        }
        Optional<ServerSetup> setup = configured ? Optional.empty() : prepare(resuming);
        boolean _ =
                machine.install(
                        record,
                        () -> {
                            if (spec.server()) {
                                joinServer(setup);
                            }
                            Optional<AgentEnv> agent = agent(machine.findServer());
                            if (agent.isPresent() && spec.server()) {
                                machine.startServersNode(agent.get(), spec.name());
                            } else if (agent.isPresent()) {
                                machine.startNode(agent.get(), token.bootstrap());
                                machine.waiter()
                                        .until("the node's new address", this::requireMoved);
                            }
                            return true;
                        },
                        this::undo);
    }

    private boolean addsAgent() throws IOException {
        return !spec.server()
                && InstallRecord.isWithoutAgent(machine.files())
                && machine.findServer().isPresent();
    }

    private void requireSuitableToken() {
        if (spec.server() && token.serverProof().isEmpty()) {
            throw new ConfigException(
                    "this is a worker's token, which cannot join a server; add --worker, or get another with `trireme token create --server`");
        }
    }

    /** After a CA rotation, a token of the same cluster has another hash than the first one. */
    private InstallRecord installRecord() throws IOException {
        var record = new InstallRecord("join", spec.options(), token.caHash().toString());
        var installed = record.withInstalledHash(machine.files());
        var agent = new AgentAccess(machine.files().agentData(), spec.name());
        return !installed.equals(record)
                        && agent.isOwnCluster(JoinClient.url(through), token.caHash())
                ? installed
                : record;
    }

    /** Such a machine needs no valid token to start again. */
    private boolean isConfigured() {
        return Files.exists(
                spec.server() ? machine.files().serverConfig() : machine.files().agentEnv());
    }

    /** Applies a new token, and a new address of the worker or of its server. */
    private void updateWorker() throws IOException, InterruptedException {
        var access = new AgentAccess(machine.files().agentData(), spec.name());
        boolean expired =
                access.findTls().isPresent() && access.findUnexpiredTls(machine.now()).isEmpty();
        if (expired) {
            // Check the token and the clock here, because the agent would only keep retrying.
            var _ = prepare(true);
            MachineFiles.write(machine.files().agentToken(), token.bootstrap().text() + "\n");
        }
        boolean added = addServerIfUnknown();
        boolean edited = new WorkerAddress(machine.files()).update(spec.address(), addressChosen);
        boolean moved = edited || servesOldAddress();
        if (moved) {
            machine.report("The node's address is " + workerAddress() + ".");
        }
        if ((expired || added || moved) && machine.services().isRunning(Service.AGENT)) {
            machine.services().restart(Service.AGENT);
        }
    }

    private String workerAddress() throws IOException {
        return AgentEnv.read(machine.files()).findAddress().orElse(spec.address());
    }

    private boolean servesOldAddress() throws IOException {
        AgentConfig agent = machine.findAgent().orElseThrow();
        return agent.runs(AgentConfig.Part.KUBELET)
                && new AgentAccess(agent.dataDirectory(), agent.nodeName())
                        .servesOtherAddress(InetAddress.ofLiteral(workerAddress()));
    }

    /** The Node may still be Ready from before the move. */
    private void requireMoved() throws IOException {
        if (servesOldAddress()) {
            throw new NotYetException(
                    "it has no serving certificate for "
                            + workerAddress()
                            + "; see `kubectl get csr`");
        }
    }

    /** After a restore or an address change, a worker may know no server that still exists. */
    private boolean addServerIfUnknown() throws IOException {
        if (Machine.serversOf(machine.findAgent().orElseThrow())
                .contains(JoinClient.url(through))) {
            return false;
        }
        // The handshake fails, before anything is changed, unless the server has the cluster's CA.
        SSLContext _ = pinnedTls();
        AgentEnv.addServer(machine.files(), through);
        machine.report("Added " + through + " to the agent's servers.");
        return true;
    }

    /** Checks the cluster, the token and the machine. Returns what a server needs. */
    private Optional<ServerSetup> prepare(boolean resuming)
            throws IOException, InterruptedException {
        try (var cluster = new JoinClient(List.of(JoinClient.url(through)), pinnedTls())) {
            var request =
                    new JoinApi.Machine(
                            spec.name(),
                            spec.address(),
                            resuming,
                            spec.server() ? token.serverProof().orElseThrow() : "");
            Instant sent = machine.now();
            var checked = machine.waiter().get("the cluster", () -> cluster.check(token, request));
            Instant received = machine.now();
            nodeExisted = checked.nodeExists();
            Optional<ServerSetup> setup = Optional.empty();
            Optional<ServerConfig> server = Optional.empty();
            if (spec.server()) {
                setup =
                        Optional.of(
                                machine.waiter()
                                        .get("the cluster", () -> cluster.setup(token, request)));
                server =
                        Optional.of(
                                ServerSettings.joining(machine.files(), spec, setup.orElseThrow())
                                        .validate());
            }
            Preflight checks = machine.check(server, agent(server));
            RunningBuild.read().findJoinWarning(checked.build()).ifPresent(checks::warn);
            if (!resuming) {
                ServerSettings.findOverlap(spec, MachineAddress.subnet(spec.ip()), checked.ranges())
                        .ifPresent(checks::fail);
            }
            checks.checkSkew(sent, Instant.ofEpochMilli(checked.timeMillis()), received);
            if (spec.agent() && !checked.allowedDestination()) {
                checks.warn(
                        spec.address()
                                + " is outside the servers' allowed-destinations, so logs and exec will fail on this node; add the entry kubelets, or its network, to that setting");
            }
            checks.requirePassed();
            return setup;
        } catch (ApiClientException e) {
            throw new ConfigException(
                    e.code() == 401
                            ? "token "
                                    + token.bootstrap().id()
                                    + " has expired, was revoked or is mistyped; get another with `trireme token create --"
                                    + (spec.server() ? "server`" : "worker`")
                            : e.getMessage(),
                    e);
        }
    }

    private SSLContext pinnedTls() throws IOException {
        try {
            return AgentAccess.pinnedTls(JoinClient.url(through), token.caHash());
        } catch (AgentConfigException e) {
            throw new ConfigException(e.getMessage(), e);
        } catch (IOException e) {
            throw new IOException(
                    "cannot connect to "
                            + e.getMessage()
                            + "; check the address, the firewall and this machine's clock",
                    e);
        }
    }

    private void joinServer(Optional<ServerSetup> setup) throws IOException, InterruptedException {
        MachineFiles files = machine.files();
        if (setup.isPresent()) {
            new SharedSecrets(setup.get().secrets()).write(files.pki());
            for (RetiredKey key : setup.get().retiredKeys()) {
                key.write(files.pki());
            }
            setup.get().restoredFiles().orElse(ConfiguredFiles.NONE).write(files.pki());
            if (setup.get().clusterSettings().isPresent()) {
                CopyFiles.seed(
                        ServerSettings.joining(files, spec, setup.get()).validate(),
                        setup.get().clusterSettings().get());
            }
            machine.configureServer(
                    spec, ServerSettings.joining(files, spec, setup.get()), setup.get().names());
        }
        ServerConfig server = machine.findServer().orElseThrow();
        machine.start(Service.SERVER);
        if (server.join()) {
            becomeVoter(server);
            MachineFiles.write(
                    files.serverConfig(),
                    ServerSettings.withoutJoin(Files.readString(files.serverConfig())));
        }
        try (var admin = Machine.adminOf(server)) {
            machine.awaitServer(server, admin);
        }
    }

    private void becomeVoter(ServerConfig server) throws IOException, InterruptedException {
        var member = Leave.member(server);
        Waiter waiter = machine.waiter();
        waiter.until("the server to start", () -> requireListening(server.apiBind().reachedHere()));
        try (var cluster = existingServer(server)) {
            askedToAdd = true;
            waiter.until(
                    "the cluster to add this server, which it must reach at " + member.address(),
                    () -> cluster.addLearner(member));
            machine.report("Server " + server.name() + " is a learner and has a copy of the data.");
            waiter.until("the promotion", () -> cluster.promote(member));
            machine.report("Server " + server.name() + " is a voter.");
        }
    }

    private static void requireListening(HostPort address) throws NotYetException {
        try (var socket = new Socket()) {
            socket.connect(address.socketAddress());
        } catch (IOException e) {
            throw new NotYetException(address + ": " + e.getMessage());
        }
    }

    private JoinClient existingServer(ServerConfig server) throws IOException {
        return JoinClient.asAdmin(List.of(JoinClient.url(through)), server.pkiDir());
    }

    /** The member goes last, because the node may know no other server than this one. */
    private void undo() throws IOException, InterruptedException {
        var waiter = new Waiter(machine.services(), UNDO_TIMEOUT);
        if (askedToAdd) {
            // It may have exited, and a cluster of two needs its vote for any write.
            machine.services().start(Service.SERVER);
        }
        machine.services().remove(Service.AGENT);
        Optional<NodeRemoval> node = nodeExisted ? Optional.empty() : NodeRemoval.find(machine);
        if (node.isPresent()) {
            try (var removal = node.get()) {
                removal.deleteNode(waiter);
            }
        }
        if (askedToAdd) {
            ServerConfig server = machine.findServer().orElseThrow();
            try (var cluster = existingServer(server)) {
                waiter.until(
                        "the removal of this member", () -> cluster.remove(Leave.member(server)));
            }
        }
    }

    /** The agent on a server's machine starts with that server, and discovers the others. */
    private Optional<AgentEnv> agent(Optional<ServerConfig> server) {
        HostPort first =
                server.map(config -> new HostPort(spec.address(), config.apiBind().port()))
                        .orElse(through);
        return spec.agent()
                ? Optional.of(AgentEnv.of(first, token.caHash(), spec))
                        .map(env -> spec.server() || addressChosen ? env : env.withoutAddress())
                        .map(env -> unattended ? env.withoutPodMetadata() : env)
                : Optional.empty();
    }
}
