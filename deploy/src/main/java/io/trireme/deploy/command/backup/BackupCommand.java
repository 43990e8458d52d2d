package io.trireme.deploy.command.backup;

import io.trireme.config.ArchiveUrl;
import io.trireme.config.ConfigException;
import io.trireme.config.ServerConfig;
import io.trireme.config.admin.AdminClient;
import io.trireme.config.admin.RejectedException;
import io.trireme.config.pki.RecoveryKeys;
import io.trireme.deploy.command.ClusterTarget;
import io.trireme.deploy.command.CommandGroup;
import io.trireme.deploy.command.ReportFormat;
import io.trireme.deploy.command.TimeoutOption;
import io.trireme.operations.backups.BackupInventory;
import io.trireme.operations.backups.BackupRoutes;
import io.trireme.protection.backup.BackupDirectory;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/** The commands that apply to archives and backup files alike. */
@Command(
        name = "backup",
        description = "Creates, lists, verifies and restores backups and the archive of changes.",
        subcommands = {BackupCreateCommand.class, BackupRestoreCommand.class},
        mixinStandardHelpOptions = true)
public final class BackupCommand extends CommandGroup {

    @Command(
            name = "list",
            description = {
                "Lists the scheduled backups and the archive of every server.",
                "With a URL, it shows what can be restored from that archive, and with which recovery keys. That needs no cluster and no key."
            },
            mixinStandardHelpOptions = true)
    int list(
            @Parameters(
                            arity = "0..1",
                            paramLabel = "URL",
                            description =
                                    "s3://BUCKET/PREFIX, or a directory such as a server's backup-dir")
                    Optional<String> url,
            @Mixin ClusterTarget cluster,
            @Mixin ReportFormat output,
            @Mixin TimeoutOption timeout)
            throws IOException, InterruptedException {
        if (url.isEmpty()) {
            var listing = BackupListing.read(cluster, timeout.orElse(AdminClient.TIMEOUT));
            output.print(out(), listing, listing.text());
        } else if (cluster.isNamed()) {
            throw new ParameterException(
                    spec.subcommands().get("list"), "name either an archive's URL or a cluster");
        } else {
            var listing = ArchiveListing.read(url.get());
            output.print(out(), listing, listing.text());
        }
        return 0;
    }

    @Command(
            name = "status",
            description = {
                "Shows each server's last backup and archive, the off-site copy, the last rehearsals and the copies of volumes.",
                "Exits with 1 if there is a warning."
            },
            mixinStandardHelpOptions = true)
    int status(
            @Mixin ClusterTarget cluster, @Mixin ReportFormat output, @Mixin TimeoutOption timeout)
            throws IOException, InterruptedException {
        try (var client = cluster.client(timeout.orElse(AdminClient.TIMEOUT))) {
            var status = BackupStatus.read(client, InstantSource.system());
            output.print(out(), status, status.text());
            return status.warnings().isEmpty() ? 0 : 1;
        }
    }

    @Command(
            name = "purge",
            description = {
                "Deletes all history from the archive, on every server and off site, and begins it again with a full backup.",
                "Run it after `secrets rotate` to be rid of old values. Each server also replaces its scheduled backups with a new one. It cannot be undone."
            },
            mixinStandardHelpOptions = true)
    int purge(@Mixin ClusterTarget cluster, @Mixin ArchivePurge purge)
            throws IOException, InterruptedException {
        return purge.run(cluster);
    }

    @Command(
            name = "verify",
            description = {
                "Restores the newest moment into a scratch server, decrypts every Secret, and checks the copies of volumes.",
                "It needs no cluster and no root, changes nothing, and connects only to the bucket. Exits with 1 if the backup did not restore."
            },
            mixinStandardHelpOptions = true)
    int verify(
            @Parameters(
                            arity = "0..1",
                            paramLabel = "URL",
                            description =
                                    "s3://BUCKET/PREFIX, an archive's directory or a backup file (default: this machine's archive-url, else its own archive)")
                    Optional<String> url,
            @Option(
                            names = "--recovery-key",
                            required = true,
                            paramLabel = "FILE",
                            description =
                                    "your copy of the recovery key; repeat it for several keys")
                    List<Path> keyFiles,
            @Option(
                            names = "--work",
                            paramLabel = "DIR",
                            description =
                                    "where to put the scratch server; needs twice the store's size free (default: /var/tmp, or the temporary directory)")
                    Optional<Path> work,
            @Mixin ClusterTarget cluster,
            @Mixin ReportFormat output)
            throws IOException, InterruptedException {
        PrintWriter err = spec.commandLine().getErr();
        RecoveryKeys keys = RecoveryKeys.read(keyFiles);
        // A malformed URL may hold a password, so it must not reach the report.
        var _ = url.filter(ArchiveUrl::isArchive).map(ArchiveUrl::parse);
        String source = url.orElseGet(() -> archiveOf(ownServer(cluster)));
        Optional<String> clusterId =
                url.isEmpty() || cluster.isNamed()
                        ? Optional.of(clusterId(cluster))
                        : Optional.empty();
        VerifyReport report;
        try (var scratch = ScratchDirectory.create(work, err)) {
            report =
                    new BackupVerifier(keys, scratch.path(), err::println)
                            .verify(source, clusterId);
        }
        output.print(out(), report, report::print);
        if (!report.restorable()) {
            err.println("trireme: " + report.problem());
        }
        return report.restorable() ? 0 : 1;
    }

    private static String clusterId(ClusterTarget cluster)
            throws IOException, InterruptedException {
        if (!cluster.isRemote()) {
            return ownServer(cluster).clusterId();
        }
        try (var client = cluster.client()) {
            return client.get(BackupRoutes.BACKUPS, BackupInventory.class).clusterId();
        }
    }

    private static ServerConfig ownServer(ClusterTarget cluster) {
        try {
            return cluster.serversHere().getFirst();
        } catch (ConfigException e) {
            throw new ConfigException(
                    e.getMessage()
                            + "\nWithout a cluster, run: trireme backup verify URL --recovery-key FILE",
                    e);
        }
    }

    private static String archiveOf(ServerConfig server) {
        if (!server.backups().archive().isOn()) {
            throw new RejectedException(
                    "this server keeps no archive; name a backup file, which `trireme backup list` lists");
        }
        return server.backups()
                .archive()
                .offSite()
                .map(ArchiveUrl::toString)
                .orElseGet(() -> new BackupDirectory(server).archive().toString());
    }
}
