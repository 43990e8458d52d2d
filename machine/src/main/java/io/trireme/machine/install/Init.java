package io.trireme.machine.install;

import io.trireme.api.names.IpRange;
import io.trireme.common.io.Durable;
import io.trireme.config.HostPort;
import io.trireme.config.ServerConfig;
import io.trireme.config.admin.RejectedException;
import io.trireme.config.pki.ClusterPki;
import io.trireme.node.agent.BootstrapToken;
import io.trireme.node.agent.CaHash;
import io.trireme.operations.join.ClusterTokens;
import io.trireme.operations.join.JoinObjects;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** {@code trireme init}: a new cluster on this machine. */
public final class Init {
    private final Machine machine;
    private final MachineSpec spec;
    private final Optional<Restore> restore;

    /** Whether this run has seen its server ready. */
    private boolean served;

    private Optional<PreparedSecrets> prepared = Optional.empty();

    public Init(Machine machine, MachineSpec spec, Optional<Restore> restore) {
        this.restore = restore;
        this.machine = machine;
        this.spec = spec;
    }

    /** The command lines that join other machines. */
    public record JoinCommands(String server, String worker) {}

    /**
     * @param tokenLifetime empty for tokens that never expire
     */
    public JoinCommands run(Optional<Duration> tokenLifetime)
            throws IOException, InterruptedException {
        return installOrUndo(record(), check(), tokenLifetime);
    }

    /**
     * Checks the machine, changes nothing, and returns the configuration that its server would
     * have.
     */
    public String plan() throws IOException, InterruptedException {
        ServerSettings settings = check();
        Path existing = machine.files().serverConfig();
        return Files.exists(existing) ? Files.readString(existing) : settings.text();
    }

    /**
     * Like {@link #run}, but with prepared secrets. It creates no further tokens.
     *
     * @param tokenExpiry of the prepared workers' token; empty for never
     */
    void found(PreparedSecrets secrets, Optional<Instant> tokenExpiry)
            throws IOException, InterruptedException {
        prepared = Optional.of(secrets);
        ServerSettings settings = check();
        var _ =
                machine.install(
                        record(), () -> install(settings, tokenExpiry), this::requireNoNewWrites);
    }

    private InstallRecord record() {
        return new InstallRecord(
                "init", spec.options() + restore.map(Restore::option).orElse(""), "");
    }

    private ServerSettings check() throws IOException, InterruptedException {
        boolean _ = record().isNew(machine.files());
        IpRange subnet = MachineAddress.subnet(spec.ip());
        String clusterId = UUID.randomUUID().toString();
        var settings =
                restore.isPresent()
                        ? restore.get().settings(machine.files(), spec, subnet, clusterId)
                        : ServerSettings.first(machine.files(), spec, subnet, clusterId);
        ServerConfig planned = machine.findServer().orElse(settings.validate());
        // The CA does not exist yet, and the checks do not depend on its hash.
        machine.check(Optional.of(planned), agent(planned, new CaHash("0".repeat(64))))
                .requirePassed();
        return settings;
    }

    JoinCommands installOrUndo(
            InstallRecord record, ServerSettings settings, Optional<Duration> tokenLifetime)
            throws IOException, InterruptedException {
        return machine.install(
                record,
                () -> joinCommands(install(settings, Optional.empty()), tokenLifetime),
                this::requireNoNewWrites);
    }

    /** With restored or prepared secrets, others have valid credentials and may come at once. */
    private void requireNoNewWrites() throws IOException {
        if (served && prepared.isPresent()) {
            throw new IOException("the cluster is serving, and other machines may have joined it");
        }
        if (served && restore.isPresent()) {
            throw new IOException(
                    "the restored cluster is serving, and may have writes that no backup has");
        }
    }

    private ServerConfig install(ServerSettings settings, Optional<Instant> tokenExpiry)
            throws IOException, InterruptedException {
        if (machine.findServer().isEmpty()) {
            createSecrets(settings);
            machine.configureServer(
                    spec, settings, restore.map(Restore::certificateNames).orElse(List.of()));
        }
        ServerConfig server = machine.findServer().orElseThrow();
        if (restore.isPresent() && Files.exists(machine.files().restoreMark())) {
            restore.get().requireNoOldQuorum(server);
        }
        if (Files.deleteIfExists(machine.files().restoreMark())) {
            Durable.sync(machine.files().etc());
        }
        machine.start(Service.SERVER);
        Waiter waiter = machine.waiter();
        try (var admin = Machine.adminOf(server)) {
            waiter.until("the server to be ready", admin::requireReady);
            served = true;
            waiter.until(
                    "the join roles",
                    () ->
                            JoinObjects.ensure(
                                    admin.api(), server.apiForClients(), server.clientCa()));
            Optional<BootstrapToken> workerToken = prepared.flatMap(PreparedSecrets::workerToken);
            // The kubeconfig is written next, so a repeated command revives no revoked token.
            if (workerToken.isPresent() && Files.notExists(machine.files().adminKubeconfig())) {
                var tokens = new ClusterTokens(admin.api(), server.pkiDir());
                waiter.until(
                        "the workers' token", () -> tokens.ensure(workerToken.get(), tokenExpiry));
            }
            machine.awaitServer(server, admin);
            if (spec.agent()) {
                machine.startServersNode(
                        agent(server, ClusterTokens.caHash(server.clientCa())).orElseThrow(),
                        spec.name());
            }
        }
        return server;
    }

    private JoinCommands joinCommands(ServerConfig server, Optional<Duration> tokenLifetime)
            throws IOException, InterruptedException {
        Waiter waiter = machine.waiter();
        try (var admin = Machine.adminOf(server)) {
            var tokens = new ClusterTokens(admin.api(), server.pkiDir());
            Optional<Instant> expiration = tokenLifetime.map(machine.now()::plus);
            return new JoinCommands(
                    waiter.get("a token", () -> tokens.create(true, expiration))
                            .command(server.apiAdvertise()),
                    waiter.get("a token", () -> tokens.create(false, expiration))
                            .command(server.apiAdvertise()));
        }
    }

    /**
     * A killed run may have left half a CA or a restored store. Nothing has used them if no server
     * has run.
     */
    void createSecrets(ServerSettings settings) throws IOException {
        MachineFiles files = machine.files();
        if (Files.exists(files.restoreMark())) {
            MachineFiles.delete(files.store());
            MachineFiles.delete(files.pki());
        }
        // It is issued just before the configuration is written. The store may only be unmounted.
        Path admin = ClusterPki.admin(files.pki()).certificate();
        for (Path used : List.of(files.store(), files.adminKubeconfig(), admin)) {
            if (MachineFiles.hasContent(used)) {
                throw new RejectedException(
                        "%s is missing, but %s exists; restore the file, or start over with `trireme leave --force`"
                                .formatted(files.serverConfig(), used));
            }
        }
        MachineFiles.delete(files.pki());
        if (restore.isPresent()) {
            MachineFiles.delete(files.unfinishedStore());
            MachineFiles.write(files.restoreMark(), "");
            restore.get().apply(settings.validate());
            restore.get().describe(files.pki()).forEach(machine::report);
        } else {
            if (prepared.isPresent()) {
                prepared.get().createCa(files.pki(), machine.now());
            }
            ClusterPki.openOrCreate(files.pki(), machine.now()).issueServer(spec.name(), List.of());
        }
    }

    private Optional<AgentEnv> agent(ServerConfig server, CaHash caHash) {
        return spec.agent()
                ? Optional.of(
                                AgentEnv.of(
                                        new HostPort(spec.address(), server.apiBind().port()),
                                        caHash,
                                        spec))
                        .map(env -> prepared.isPresent() ? env.withoutPodMetadata() : env)
                : Optional.empty();
    }
}
