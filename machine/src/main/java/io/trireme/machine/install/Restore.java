package io.trireme.machine.install;

import io.trireme.api.names.IpRange;
import io.trireme.config.ArchiveUrl;
import io.trireme.config.ConfigException;
import io.trireme.config.ServerConfig;
import io.trireme.config.ShellText;
import io.trireme.config.pki.PrivateFolder;
import io.trireme.machine.cluster.RestoredCluster;
import io.trireme.operations.recovery.Founding;
import io.trireme.protection.backup.RestorePoint;
import io.trireme.store.Revision;
import io.trireme.store.backup.BackupSummary;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The backup from which {@code init --restore} creates the cluster, with its unsealed secrets. */
public final class Restore {
    private static final String ALLOWED = "allowed-destinations";

    private final RestorePoint point;
    private final String option;

    /** The networks of an imported cluster's Nodes and pods. */
    private final List<String> destinations;

    private Restore(RestorePoint point, String option, List<String> destinations) {
        this.point = point;
        this.option = option;
        this.destinations = destinations;
    }

    /**
     * @throws ConfigException if the secrets lack a CA key
     */
    public static Restore of(RestorePoint point) {
        List<String> missing = point.missingCaFiles();
        if (!missing.isEmpty()) {
            throw new ConfigException(
                    "the backup's server did not have "
                            + String.join(", ", missing)
                            + ", which `init` needs; use `trireme backup restore --config`");
        }
        return new Restore(point, " --restore " + point.file(), List.of());
    }

    /** This restore, with the archive that its backup was assembled from. */
    public Restore from(ArchiveUrl archive) {
        return new Restore(
                point,
                " --restore '" + archive + "' --to-revision " + point.summary().revision(),
                destinations);
    }

    /**
     * This restore, with the etcd that its backup was imported from. A repeated {@code init}
     * imports nothing, so the revision makes it fail if that etcd has other data by then.
     */
    public Restore importedFrom(String etcd, List<String> networks) {
        return new Restore(
                point,
                " --import %s # at revision %s"
                        .formatted(ShellText.quoted(etcd), point.summary().revision()),
                networks);
    }

    /** The option that selects this backup. */
    String option() {
        return option + (point.isDrill() ? " --drill" : "");
    }

    /**
     * The machine's choices, with the old cluster's settings where it has none of its own.
     *
     * @param subnet the machine's, which the API server must be allowed to call
     */
    MachineSpec withOldSettings(MachineSpec spec, IpRange subnet, Path pkiDir) {
        var settings = point.settings(pkiDir);
        settings.computeIfPresent(
                ALLOWED,
                (_, networks) ->
                        covers(networks, subnet) ? networks : networks + "," + subnet.masked());
        // The old cluster's Services have addresses from the server's default range, not from
        // init's.
        settings.putIfAbsent("service-cidr", ServerConfig.SERVICE_CIDR_DEFAULT);
        if (point.isDrill()) {
            // The default would be the whole private network, which production may share.
            String pods =
                    settings.containsKey("cluster-cidr") ? "," + settings.get("cluster-cidr") : "";
            settings.put(ALLOWED, spec.address() + (spec.ip().isV4() ? "/32" : "/128") + pods);
        }
        settings.putAll(spec.settings());
        return new MachineSpec(
                spec.name(),
                spec.address(),
                spec.server(),
                spec.agent(),
                spec.names(),
                settings,
                spec.agentArguments());
    }

    /** The settings of the restored cluster's first server. */
    ServerSettings settings(
            MachineFiles files, MachineSpec spec, IpRange subnet, String clusterId) {
        return ServerSettings.restored(
                files, withOldSettings(spec, subnet, files.pki()), subnet, clusterId, destinations);
    }

    List<String> certificateNames() {
        return point.certificateNames();
    }

    private static boolean covers(String networks, IpRange subnet) {
        return Stream.of(networks.split(","))
                .flatMap(text -> IpRange.find(text.strip()).stream())
                .anyMatch(network -> network.holds(subnet));
    }

    /** Fills the server's pki-dir with the shared secrets, and creates its data directory. */
    void apply(ServerConfig config) throws IOException {
        point.installSecrets(config.pkiDir());
        point.requireKeys(config.encryption());
        PrivateFolder.make(config.dataDir().getParent());
        new Founding(config)
                .restore(
                        point,
                        new Revision(
                                point.summary().revision().value()
                                        + RestoredCluster.REVISION_BUMP));
    }

    /** A drill stops no server, and must not contact production. */
    void requireNoOldQuorum(ServerConfig config) throws IOException, InterruptedException {
        if (!point.isDrill()) {
            OldServers.read(point.file()).requireNoQuorumWith(config);
        }
    }

    List<String> describe(Path pkiDir) throws IOException {
        BackupSummary backup = point.summary();
        String restored =
                "Restored %d keys from the backup of %s. The old cluster %s."
                        .formatted(
                                backup.keys(),
                                backup.origin().createdAt(),
                                point.isDrill() ? "can keep running" : "must stay stopped");
        return Stream.concat(
                        Stream.of(restored),
                        point.warnings(pkiDir).stream().map(text -> "warning: " + text))
                .toList();
    }
}
