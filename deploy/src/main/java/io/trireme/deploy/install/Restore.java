package io.trireme.deploy.install;

import io.trireme.api.names.IpRange;
import io.trireme.deploy.backup.SealedSecrets;
import io.trireme.deploy.cluster.RestoredCluster;
import io.trireme.deploy.config.ArchiveUrl;
import io.trireme.deploy.config.ConfigException;
import io.trireme.deploy.config.ServerConfig;
import io.trireme.deploy.config.ShellText;
import io.trireme.deploy.encryption.BackupKeys;
import io.trireme.deploy.pki.PrivateFolder;
import io.trireme.store.Revision;
import io.trireme.store.backup.BackupFileException;
import io.trireme.store.backup.BackupReader;
import io.trireme.store.backup.BackupSummary;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The backup from which {@code init --restore} creates the cluster, with its unsealed secrets. */
public final class Restore {
    private static final String ALLOWED = "allowed-destinations";

    private final RestoredCluster.Source source;
    private final SealedSecrets secrets;
    private final String option;

    private Restore(RestoredCluster.Source source, SealedSecrets secrets, String option) {
        this.option = option;
        this.source = source;
        this.secrets = secrets;
    }

    /**
     * Verifies the backup and unseals its secrets; changes nothing.
     *
     * @throws ConfigException if a file is missing, the key is wrong, or the secrets lack a CA key
     * @throws BackupFileException if the backup is damaged
     */
    public static Restore read(Path file, Path recoveryKey) throws IOException {
        Path backup = file.toAbsolutePath().normalize();
        if (!Files.isRegularFile(backup)) {
            throw new ConfigException("there is no file " + backup);
        }
        BackupSummary summary = BackupReader.verify(backup);
        var secrets = SealedSecrets.read(backup, summary, recoveryKey);
        List<String> missing = secrets.shared().missing();
        if (!missing.isEmpty()) {
            throw new ConfigException(
                    "the backup's server did not have "
                            + String.join(", ", missing)
                            + ", which `init` needs; use `trireme store restore --config`");
        }
        var first = new Revision(summary.revision().value() + RestoredCluster.REVISION_BUMP);
        return new Restore(
                new RestoredCluster.Source(backup, summary, first),
                secrets,
                " --restore " + backup);
    }

    /** This restore, with the archive that its backup was assembled from. */
    public Restore from(ArchiveUrl archive) {
        return new Restore(
                source,
                secrets,
                " --restore '" + archive + "' --to-revision " + source.expected().revision());
    }

    /**
     * This restore, with the etcd that its backup was imported from. A repeated {@code init}
     * imports nothing, so the revision makes it fail if that etcd has other data by then.
     */
    public Restore importedFrom(String etcd) {
        return new Restore(
                source,
                secrets,
                " --import %s # at revision %s"
                        .formatted(ShellText.quoted(etcd), source.expected().revision()));
    }

    /** The option that selects this backup. */
    String option() {
        return option;
    }

    /**
     * The machine's choices, with the old cluster's settings where it has none of its own.
     *
     * @param subnet the machine's, which the API server must be allowed to call
     */
    MachineSpec withOldSettings(MachineSpec spec, IpRange subnet) {
        var settings = new TreeMap<>(secrets.settings());
        settings.computeIfPresent(
                ALLOWED,
                (_, networks) ->
                        covers(networks, subnet) ? networks : networks + "," + subnet.masked());
        // The old cluster's Services have addresses from the server's default range, not from
        // init's.
        settings.putIfAbsent("service-cidr", ServerConfig.SERVICE_CIDR_DEFAULT);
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

    private static boolean covers(String networks, IpRange subnet) {
        return Stream.of(networks.split(","))
                .flatMap(text -> IpRange.find(text.strip()).stream())
                .anyMatch(network -> network.holds(subnet));
    }

    /** Fills the server's pki-dir with the shared secrets, and creates its data directory. */
    void apply(ServerConfig config) throws IOException {
        BackupKeys.of(source.backup())
                .require(secrets.shared().encryptionKeys(), config.encryption());
        secrets.shared().write(config.pkiDir());
        PrivateFolder.make(config.dataDir().getParent());
        RestoredCluster.restoreServer(config, source);
    }

    String describe() {
        BackupSummary backup = source.expected();
        return "Restored %d keys from the backup of %s. The old cluster must stay stopped."
                .formatted(backup.keys(), backup.origin().createdAt());
    }
}
