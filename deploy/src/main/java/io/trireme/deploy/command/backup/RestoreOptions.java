package io.trireme.deploy.command.backup;

import io.trireme.config.CommandHint;
import io.trireme.config.ConfigException;
import io.trireme.config.ServerConfig;
import io.trireme.config.pki.ClusterPki;
import io.trireme.deploy.command.ClusterOptions;
import io.trireme.deploy.command.Prompt;
import io.trireme.machine.cluster.LocalCluster;
import io.trireme.machine.cluster.LocalSettings;
import io.trireme.machine.cluster.NodeRuntime;
import io.trireme.machine.cluster.RestoredCluster;
import io.trireme.machine.install.OldServers;
import io.trireme.operations.recovery.Founding;
import io.trireme.protection.backup.RestorePoint;
import io.trireme.store.Revision;
import io.trireme.store.backup.BackupFileException;
import io.trireme.store.backup.BackupSummary;
import io.trireme.store.ratis.files.DataFolderException;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** What is made of a backup, for every command that makes something of one. */
final class RestoreOptions {
    /** Damaged data, as sysexits.h numbers it. */
    static final int EXIT_DAMAGED = 70;

    /** Leaves the new cluster as many revisions as it jumps over at most. */
    private static final long REVISION_MAX = Long.MAX_VALUE / 2;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Mixin private ClusterOptions options;
    @Mixin private RestoreKeyOptions keys;
    @Mixin private Prompt prompt;

    @Option(
            names = "--dry-run",
            description = "verify the file, print what would be created, and exit")
    private boolean dryRun;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = {
                "restore only the data directory of this server configuration; run it on every",
                "server of the new cluster, with the same FILE and --bump-revision"
            })
    private Optional<Path> configuration = Optional.empty();

    @Option(
            names = "--servers",
            paramLabel = "N",
            description = "1, 3 or 5 servers (default: ${DEFAULT-VALUE})")
    private int servers = 3;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description = "0 to 100 nodes (default: ${DEFAULT-VALUE})")
    private int nodes = 3;

    @Option(
            names = "--runtime",
            paramLabel = "RUNTIME",
            description = "hollow (the default), or containerd for real nodes, as with `up`")
    private Optional<NodeRuntime> runtime = Optional.empty();

    @Option(
            names = "--port",
            paramLabel = "PORT",
            description = "the balancer's port (default: 6443 if free, else any)")
    private Optional<Integer> port = Optional.empty();

    @Option(
            names = "--bump-revision",
            paramLabel = "N",
            description = {
                "added to the backup's revision so that clients never see revisions go back;",
                "must exceed the number of writes to the old cluster since the backup",
                "(default: ${DEFAULT-VALUE})"
            })
    private long bump = RestoredCluster.REVISION_BUMP;

    private Optional<String> archive = Optional.empty();

    /** Notes that the backup will be assembled from an archive. */
    void fromArchive(String url) {
        archive = Optional.of(url);
    }

    /**
     * Looks at all that does not depend on the backup, for before it is made.
     *
     * @throws ConfigException if the options make no cluster, or there is no place for it
     */
    void requirePossible() throws IOException {
        if (servers != 1 && servers != 3 && servers != 5) {
            throw new ConfigException("--servers must be 1, 3 or 5, not " + servers);
        }
        if (nodes < 0 || nodes > 100) {
            throw new ConfigException("--nodes must be from 0 to 100, not " + nodes);
        }
        if (configuration.isEmpty()) {
            LocalCluster.Place place = options.place();
            place.refuseForeignKubeconfig();
            RestoredCluster.requireEmpty(place.folder());
        }
    }

    /** Makes what the options ask for, or only says what that would be; the exit code. */
    int run(RestorePoint point, ObjectNode result) throws IOException {
        requirePossible();
        Revision first = firstRevision(point.summary());
        BackupText.print(
                spec.commandLine().getOut(),
                archive.map(url -> "What was read from " + url).orElse(point.file().toString()),
                point);
        try {
            if (configuration.isPresent()) {
                restoreServer(configuration.get(), point, first);
            } else {
                restoreCluster(options.place(), point, first);
            }
            result.put("dryRun", dryRun).put("firstRevision", first.value());
            BackupText.put(result, point);
            return 0;
        } catch (BackupFileException | DataFolderException e) {
            spec.commandLine().getErr().println("trireme: " + e.getMessage());
            return EXIT_DAMAGED;
        }
    }

    private void restoreCluster(LocalCluster.Place place, RestorePoint read, Revision first)
            throws IOException {
        var point = keys.withKeys(read, Optional.empty());
        requireCaKeys(point);
        PrintWriter out = spec.commandLine().getOut();
        out.printf("%nThe restore creates a new cluster in %s:%n", place.folder());
        BackupText.line(out, "servers", servers + ", each with all keys and leases");
        BackupText.line(
                out,
                "identity",
                point.hasSecrets()
                        ? "a new cluster id and ports; the old CAs and keys"
                        : "a new cluster id, new CAs, certificates, ports");
        BackupText.line(
                out,
                "settings",
                point.hasSecrets()
                        ? "the old cluster's"
                        : "the defaults, because the old cluster's need --recovery-key; those of `config set` are kept");
        if (!explained(point, first, place.folder().resolve("pki"))) {
            return;
        }
        var cluster =
                RestoredCluster.make(
                        place,
                        new LocalCluster.Shape(
                                Optional.of(servers),
                                Optional.of(nodes),
                                port,
                                runtime,
                                Optional.empty()),
                        point,
                        first,
                        InstantSource.system(),
                        RandomGenerator.getDefault());
        if (!keys.settings().isEmpty()) {
            LocalSettings.change(cluster, keys.settings(), List.of());
        }
        out.printf("%nRestored. Start it with:%n  %s%n", CommandHint.of("up", cluster.folder()));
        if (cluster.layout().hasRealNodes() && !point.isDrill()) {
            out.printf(
                    "Then fill its local volumes from their copies with:%n  %s%n",
                    CommandHint.of("volume restore --all --lost", cluster.folder()));
        }
    }

    private void restoreServer(Path configurationFile, RestorePoint read, Revision first)
            throws IOException {
        for (String option :
                List.of(
                        "--dir",
                        "--kubeconfig",
                        "--servers",
                        "--nodes",
                        "--runtime",
                        "--port",
                        RestoreKeyOptions.PROVIDER_CONFIG,
                        RestoreKeyOptions.ALLOW_MISSING)) {
            if (spec.commandLine().getParseResult().hasMatchedOption(option)) {
                throw new ConfigException("--config cannot be combined with " + option);
            }
        }
        var config = ServerConfig.load(configurationFile, List.of());
        // The file first: so it can be checked on a server that runs.
        var point = keys.withKeys(read, Optional.of(config));
        RestoredCluster.requireEmpty(config.dataDir());
        if (config.clusterId().equals(point.summary().origin().clusterId())) {
            throw new ConfigException(
                    "cluster-id in "
                            + configurationFile
                            + " is the old cluster's; generate a new one with uuidgen and use it"
                            + " on all servers");
        }
        PrintWriter out = spec.commandLine().getOut();
        out.printf("%nThe restore creates a server's data directory, %s:%n", config.dataDir());
        BackupText.line(out, "server", config.name() + " of " + config.members().keySet());
        BackupText.line(out, "cluster", config.clusterId());
        point.requireCompatible(config);
        if (point.hasSecrets()) {
            explainSecrets(point, config, configurationFile);
        }
        if (explained(point, first, config.pkiDir())) {
            point.installSecrets(config.pkiDir());
            point.issueCertificates(config, InstantSource.system().instant());
            if (!point.isDrill()) {
                requireNoOldQuorum(point, config);
            }
            new Founding(config).restore(point, first);
            out.println(
                    "Restored. Do the same on the other servers"
                            + archive.map(_ ->
                                            ", with this archive and --to-revision "
                                                    + point.summary().revision())
                                    .orElse("")
                            + ", then start all of them.");
        }
    }

    /** It needs the operator's certificate, which the restore may only just have issued. */
    private void requireNoOldQuorum(RestorePoint point, ServerConfig config) throws IOException {
        var admin = ClusterPki.admin(config.pkiDir());
        if (!Stream.of(admin.ca(), admin.certificate(), admin.key()).allMatch(Files::isReadable)) {
            spec.commandLine()
                    .getOut()
                    .printf(
                            "The old servers were not asked, because %s lacks admin.crt, admin.key or ca.crt. If they still run, starting this server at a member's address stops them for good.%n",
                            config.pkiDir());
            return;
        }
        try {
            OldServers.read(point.file()).requireNoQuorumWith(config);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while asking the backup's servers");
        }
    }

    private static void requireCaKeys(RestorePoint point) {
        List<String> missing = point.missingCaFiles();
        if (!missing.isEmpty()) {
            throw new ConfigException(
                    "the backup's server did not have "
                            + String.join(", ", missing)
                            + ", which a local cluster needs; restore without --recovery-key, or with --config");
        }
    }

    private void explainSecrets(RestorePoint point, ServerConfig config, Path configurationFile) {
        PrintWriter out = spec.commandLine().getOut();
        List<String> missing = point.missingCaFiles();
        BackupText.line(
                out,
                "pki-dir",
                config.pkiDir()
                        + " gets the old CAs and keys"
                        + (missing.isEmpty()
                                ? ", and certificates for "
                                        + String.join(", ", config.certificateAddresses())
                                : " except "
                                        + String.join(", ", missing)
                                        + ", which the backup's server did not have; issue the certificates with `trireme pki` where those are"));
        SortedMap<String, String> lacking = point.settings(config.pkiDir());
        lacking.entrySet().removeAll(config.backups().clusterSettings().entrySet());
        lacking.keySet().removeAll(config.backups().fileSettings().keySet());
        lacking.forEach((key, value) ->
                BackupText.line(
                        out,
                        "warning",
                        "the old cluster had %s: %s, but %s does not"
                                .formatted(key, value, configurationFile)));
    }

    /** Says what holds for every restore; false if that is all that was asked for. */
    private boolean explained(RestorePoint point, Revision first, Path pkiDir) throws IOException {
        PrintWriter out = spec.commandLine().getOut();
        if (!point.certificateNames().isEmpty()) {
            BackupText.line(out, "names", String.join(", ", point.certificateNames()));
        }
        point.warnings(pkiDir).forEach(warning -> BackupText.line(out, "warning", warning));
        BackupText.line(
                out,
                "revision",
                first
                        + " initially; older revisions are compacted, so clients of the old"
                        + " cluster relist");
        BackupText.line(out, "leases", "restart with their full TTL");
        out.println(
                point.isDrill()
                        ? "The old cluster is not changed, and can keep running."
                        : "The old cluster is not changed; stop it before clients use the new one.");
        if (ends()) {
            return false;
        }
        prompt.confirm("Restore the cluster " + point.summary().origin().clusterId() + " here?");
        return true;
    }

    /** Whether all that was asked for is what was said by now; says so. */
    boolean ends() {
        return BackupText.ends(spec.commandLine().getOut(), dryRun);
    }

    Optional<Path> configuration() {
        return configuration;
    }

    boolean isDryRun() {
        return dryRun;
    }

    private Revision firstRevision(BackupSummary summary) {
        long bumpMax = REVISION_MAX - summary.revision().value();
        if (bump < 1 || bump > bumpMax) {
            throw new ConfigException(
                    "--bump-revision must be from 1 to " + bumpMax + ", not " + bump);
        }
        return new Revision(summary.revision().value() + bump);
    }
}
