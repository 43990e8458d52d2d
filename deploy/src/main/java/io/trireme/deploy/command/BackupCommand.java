package io.trireme.deploy.command;

import io.trireme.deploy.backup.BackupDirectory;
import io.trireme.deploy.config.ArchiveUrl;
import io.trireme.deploy.config.ConfigException;
import io.trireme.deploy.config.ServerConfig;
import io.trireme.deploy.pki.RecoveryKeys;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The commands that apply to archives and backup files alike. */
@Command(
        name = "backup",
        description = "Verifies that an archive or a backup file would restore.",
        mixinStandardHelpOptions = true)
public final class BackupCommand implements Runnable {
    @Spec private CommandSpec spec;
    @Mixin private ClusterTarget cluster;

    @Override
    public void run() {
        spec.commandLine().usage(spec.commandLine().getOut());
    }

    @Command(
            name = "verify",
            description = {
                "Restores the newest moment into a scratch server, and decrypts every Secret.",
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
            @Mixin ReportFormat output)
            throws IOException, InterruptedException {
        PrintWriter err = spec.commandLine().getErr();
        RecoveryKeys keys = RecoveryKeys.read(keyFiles);
        // A malformed URL may hold a password, so it must not reach the report.
        var _ = url.filter(ArchiveUrl::isArchive).map(ArchiveUrl::parse);
        Optional<ServerConfig> server =
                url.isEmpty() || cluster.isNamed() ? Optional.of(ownServer()) : Optional.empty();
        String source = url.orElseGet(() -> archiveOf(server.orElseThrow()));
        VerifyReport report;
        try (var scratch = ScratchDirectory.create(work, err)) {
            report =
                    new BackupVerifier(keys, scratch.path(), err::println)
                            .verify(source, server.map(ServerConfig::clusterId));
        }
        if (output.isJson()) {
            output.print(spec.commandLine().getOut(), report);
        } else {
            report.print(spec.commandLine().getOut());
        }
        if (!report.restorable()) {
            err.println("trireme: " + report.problem());
        }
        return report.restorable() ? 0 : 1;
    }

    private ServerConfig ownServer() throws IOException {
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
            throw new ConfigException(
                    "this server keeps no archive; name a backup file, which `trireme store backups` lists");
        }
        return server.backups()
                .archive()
                .offSite()
                .map(ArchiveUrl::toString)
                .orElseGet(() -> new BackupDirectory(server).archive().toString());
    }
}
