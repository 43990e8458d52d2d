package io.trireme.machine.install;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.names.IpAddress;
import io.trireme.api.names.IpRange;
import io.trireme.common.text.TextFiles;
import io.trireme.config.ArchiveUrl;
import io.trireme.config.ConfigException;
import io.trireme.config.ConfigText;
import io.trireme.config.ServerConfig;
import io.trireme.config.ShellText;
import io.trireme.config.admin.RejectedException;
import io.trireme.config.pki.AdminKubeconfig;
import io.trireme.config.pki.DurableFile;
import io.trireme.machine.cluster.RestoredCluster;
import io.trireme.operations.address.AddressChange;
import io.trireme.operations.join.PeerMarker;
import io.trireme.operations.recovery.Founding;
import io.trireme.operations.recovery.RecoveredConfig;
import io.trireme.operations.recovery.StoreReplacement;
import io.trireme.operations.recovery.Survivors;
import io.trireme.operations.virtualip.ApiVirtualIp;
import io.trireme.protection.archive.OffSiteLead;
import io.trireme.store.backup.BackupSummary;
import io.trireme.store.ratis.SurvivingMember;
import io.trireme.store.ratis.membership.LogEnd;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/** {@code trireme recover}: one surviving server becomes a cluster of one. One object per run. */
public final class Recover {
    private final Path file;
    private final Options options;
    private final Consumer<String> progress;
    private final InstantSource clock;
    private final ServerConfig old;

    /**
     * @param address the machine's new address, if it has moved
     * @param virtualIp a new {@code api-virtual-ip}, or {@code none}
     * @param allowLoss whether to go on although the off-site archive may be newer
     */
    public record Options(
            Optional<String> address, Optional<String> virtualIp, boolean allowLoss) {}

    /**
     * A recovery that has passed its checks.
     *
     * @param others the former members
     * @param resuming whether an interrupted run has written the configuration already
     */
    public record Plan(
            ConfigText configuration,
            StoreReplacement store,
            List<String> others,
            boolean resuming) {}

    public Recover(Path file, Options options, Consumer<String> progress, InstantSource clock) {
        this.file = file;
        this.options = options;
        this.progress = progress;
        this.clock = clock;
        this.old = ServerConfig.load(file, List.of());
    }

    /**
     * Checks and describes the recovery, and changes nothing.
     *
     * @throws RejectedException if it is not needed, or should run on another server
     */
    public Plan plan() throws IOException, InterruptedException {
        requireAddress();
        if (options.address().isPresent()) {
            addressChange().requirePossible();
        }
        var interrupted = new StoreReplacement(old);
        if (interrupted.isUnfinished()) {
            progress.accept(
                    "An earlier recovery of "
                            + old.name()
                            + " was interrupted. This run finishes it.");
            return new Plan(ConfigText.read(file), interrupted, List.of(), true);
        }
        if (new LocalProblems(old).lacksStore()) {
            throw new RejectedException(
                    old.dataDir()
                            + " has no store, so there is nothing to recover here. Mount its disk. If that is lost, run `trireme status` on another server. If no server has its data, run `trireme init --restore URL --recovery-key FILE` on an empty machine, or here after `trireme leave --force`");
        }
        ConfigText text = edit();
        var store = new StoreReplacement(text.load());
        requireVirtualIp(store.recovered());
        var survivors = Survivors.find(old, clock.instant());
        survivors.requireNoQuorum();
        LogEnd own = endOf(SurvivingMember.peek(old.dataDir()));
        survivors.requireNoneAheadOf(own);
        describe(survivors, own);
        return new Plan(text, store, survivors.others(), false);
    }

    private static LogEnd endOf(SurvivingMember.Content content) {
        return new LogEnd(content.lastTerm(), content.lastIndex());
    }

    private void requireAddress() {
        String host = options.address().orElse(old.raftBind().host());
        try (var socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(host, 0));
        } catch (IOException e) {
            throw new RejectedException(
                    "this machine cannot listen on %s (%s); pass its present address with --address"
                            .formatted(host, e.getMessage()),
                    e);
        }
    }

    private static void requireVirtualIp(ServerConfig config) {
        try {
            if (config.virtualIp().address().isPresent()) {
                String _ = ApiVirtualIp.requireDevice(config.virtualIp().address().get());
            }
        } catch (IOException e) {
            throw new ConfigException(
                    e.getMessage()
                            + "; pass --virtual-ip with an unused address of its subnet, or with none",
                    e);
        }
    }

    private ConfigText edit() throws IOException {
        ConfigText text =
                RecoveredConfig.alone(ConfigText.read(file), old, UUID.randomUUID().toString());
        if (options.virtualIp().isPresent()) {
            text = RecoveredConfig.withVirtualIp(text, options.virtualIp().get());
        }
        Optional<IpRange> subnet = findNewSubnet();
        return subnet.isPresent() ? RecoveredConfig.allowing(text, old, subnet.get()) : text;
    }

    private Optional<IpRange> findNewSubnet() throws IOException {
        Optional<IpAddress> ip =
                options.address().flatMap(IpAddress::findStrict).filter(IpAddress::isGlobalUnicast);
        return ip.isPresent() ? Optional.of(MachineAddress.subnet(ip.get())) : Optional.empty();
    }

    private void describe(Survivors survivors, LogEnd own) {
        progress.accept("Cluster " + old.clusterId() + " has no quorum:");
        progress.accept("  %s (this server): its log ends with %s".formatted(old.name(), own));
        for (String other : survivors.others()) {
            progress.accept(
                    "  "
                            + other
                            + ": "
                            + Optional.ofNullable(survivors.logs().get(other))
                                    .map(end -> "its log ends with " + end)
                                    .orElse("no response"));
        }
        progress.accept(
                """

                The recovery makes %s the only server%s. It keeps its keys and its pods.
                The old data stays in a subdirectory of %s.

                Writes that this server did not receive are lost, even acknowledged ones.%s
                If another server's disk has survived, run `trireme recover --dry-run` there too, and recover
                on one server only: the one whose log ends in the highest term and, of those, with the highest entry.
                Make sure that the other servers are off, and not only cut off from this one.\
                """
                        .formatted(
                                old.name(),
                                options.address().map(", at "::concat).orElse(""),
                                old.dataDir(),
                                survivors
                                        .lastQuorum()
                                        .map(time ->
                                                "\nThe cluster was last seen working at "
                                                        + time.truncatedTo(ChronoUnit.SECONDS)
                                                        + ".")
                                        .orElse("")));
        if (old.backups().archive().offSite().isPresent() && !options.allowLoss()) {
            progress.accept(
                    "The recovery first compares this server's data with the off-site archive, and stops if that is newer.");
        }
    }

    /** Recovers a server that its operator has stopped, and will start. */
    public void runStopped(Plan plan) throws IOException, InterruptedException {
        commit(plan);
        finish(plan);
    }

    /** Recovers the server of {@code init} or {@code join}, and returns once it takes writes. */
    public RejoinCommands run(Plan plan, Machine machine) throws IOException, InterruptedException {
        Services services = machine.services();
        // The runner could be waiting to undo a step of an operation, which restarts the server.
        services.removeRunner();
        services.remove(Service.SERVER);
        try {
            commit(plan);
        } catch (IOException | RuntimeException e) {
            machine.start(Service.SERVER);
            throw e;
        }
        finish(plan);
        ServerConfig server = machine.findServer().orElseThrow();
        // The operator's confirmation and the copy may have taken any time.
        machine.waiter().resetDeadline();
        machine.start(Service.SERVER);

        if (machine.findAgent().isPresent()
                && (options.address().isPresent() || !services.isRunning(Service.AGENT))) {
            services.restart(Service.AGENT);
        }
        try (var admin = Machine.adminOf(server)) {
            machine.awaitServer(server, admin);
            warnOfOldSubnet(machine.findServer().orElseThrow());
            return RejoinCommands.create(machine, server, admin, plan.others());
        }
    }

    private void commit(Plan plan) throws IOException, InterruptedException {
        if (plan.resuming()) {
            return;
        }
        try (var survivor = SurvivingMember.open(old.dataDir())) {
            if (!survivor.clusterId().equals(old.clusterId())
                    || !survivor.member().equals(old.name())) {
                throw new ConfigException(
                        "%s belongs to %s of cluster %s, so nothing was changed; check name, cluster-id and data-dir in %s"
                                .formatted(
                                        old.dataDir(),
                                        survivor.member(),
                                        survivor.clusterId(),
                                        file));
            }
            // Servers may have returned while the operator read the plan.
            var survivors = Survivors.find(old, clock.instant());
            survivors.requireNoQuorum();
            survivors.requireNoneAheadOf(endOf(survivor.content()));
            progress.accept("\nCopying the store ...");
            BackupSummary copied =
                    plan.store()
                            .prepare(
                                    survivor,
                                    RestoredCluster.REVISION_BUMP,
                                    clock.instant(),
                                    this::requireNoNewerArchive);
            DurableFile.write(file, plan.configuration().text().getBytes(UTF_8), true);
            updateKubeconfig(plan.store().recovered());
            progress.accept(
                    "Recovered the store up to revision %s. The old data stays in %s."
                            .formatted(copied.revision(), plan.store().kept()));
        }
    }

    private void requireNoNewerArchive(Path backup) {
        Optional<ArchiveUrl> url = old.backups().archive().offSite();
        if (url.isEmpty() || options.allowLoss()) {
            return;
        }
        Optional<OffSiteLead> lead;
        try {
            lead = OffSiteLead.find(url.get(), backup);
        } catch (IOException | ConfigException e) {
            throw new RejectedException(
                    "cannot tell whether the off-site archive is newer than this server, so nothing was changed: %s. To recover without that comparison, add --allow-loss"
                            .formatted(e.getMessage()),
                    e);
        }
        if (lead.isPresent()) {
            throw new RejectedException(
                    "the off-site archive has changes up to revision %d of %s, and this server only up to revision %d, so nothing was changed. To keep them, recover on a server that stopped later, or run `trireme init --restore %s --recovery-key FILE` on an empty machine. To lose them, add --allow-loss"
                            .formatted(
                                    lead.get().revision(),
                                    lead.get().time().truncatedTo(ChronoUnit.SECONDS),
                                    lead.get().ownRevision(),
                                    ShellText.quoted(lead.get().url().toString())));
        }
    }

    /** Replaces the old virtual IP. The operator may have added other credentials to the file. */
    private void updateKubeconfig(ServerConfig recovered) throws IOException {
        Optional<Path> kubeconfig = AdminKubeconfig.find(old).map(AdminKubeconfig::file);
        if (options.virtualIp().isPresent() && kubeconfig.isPresent()) {
            MachineFiles.write(
                    kubeconfig.get(),
                    TextFiles.read(kubeconfig.get())
                            .replace(
                                    "https://" + old.apiForClients(),
                                    "https://" + recovered.apiForClients()));
        }
    }

    /** The stores are exchanged last, because a later run resumes only until then. */
    private void finish(Plan plan) throws IOException, InterruptedException {
        new Founding(plan.store().recovered()).record();
        Files.deleteIfExists(PeerMarker.file(old));
        if (options.address().isPresent()) {
            // The only voter needs no leader to change its address.
            addressChange().run(clock.instant(), Duration.ZERO);
        }
        plan.store().finish();
    }

    private AddressChange addressChange() {
        return new AddressChange(
                file,
                options.address().orElseThrow(),
                false,
                (what, how) -> progress.accept(what + ": " + how));
    }

    /** A cluster setting overrides the file that the recovery has changed. */
    private void warnOfOldSubnet(ServerConfig server) throws IOException {
        findNewSubnet()
                .filter(subnet -> !RecoveredConfig.allows(server, subnet))
                .ifPresent(subnet ->
                        progress.accept(
                                "warning: logs and exec fail in the new subnet until you run: trireme config set --allow-downtime allowed-destinations="
                                        + RecoveredConfig.allowedWith(server, subnet)));
    }
}
