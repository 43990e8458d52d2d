package io.trireme.deploy.command.backup;

import io.trireme.deploy.command.ClusterTarget;
import io.trireme.deploy.command.CommandGroup;
import io.trireme.deploy.command.ReportFormat;
import io.trireme.deploy.command.TimeoutOption;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.time.InstantSource;
import java.util.List;

/** The released spellings of the commands of {@link BackupCommand} that concern the archive. */
@Command(
        name = "archive",
        hidden = true,
        description = "Deprecated: use `trireme backup`.",
        mixinStandardHelpOptions = true)
public final class ArchiveCommand extends CommandGroup {
    @Mixin private ClusterTarget cluster;

    @Command(
            name = "status",
            description = "Deprecated: use `trireme backup status`.",
            mixinStandardHelpOptions = true)
    int status(@Mixin ReportFormat output, @Mixin TimeoutOption timeout)
            throws IOException, InterruptedException {
        try (var reader = cluster.statusReader(timeout.orElse(ArchiveReport.TIMEOUT))) {
            var report = ArchiveReport.read(reader);
            List<String> warnings = report.warnings(InstantSource.system().instant());
            output.print(out(), report, report.text(warnings));
            return warnings.isEmpty() ? 0 : 1;
        }
    }

    @Command(
            name = "list",
            description = "Deprecated: use `trireme backup list URL`.",
            mixinStandardHelpOptions = true)
    int list(
            @Parameters(
                            paramLabel = "URL",
                            description =
                                    "s3://BUCKET/PREFIX, or a directory such as a server's backup-dir")
                    String url,
            @Mixin ReportFormat output)
            throws IOException {
        var listing = ArchiveListing.read(url);
        output.print(out(), listing, listing.text());
        return 0;
    }

    @Command(
            name = "purge",
            description = "Deprecated: use `trireme backup purge`.",
            mixinStandardHelpOptions = true)
    int purge(@Mixin ArchivePurge purge) throws IOException, InterruptedException {
        return purge.run(cluster);
    }
}
