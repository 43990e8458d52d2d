package io.trireme.deploy.command.backup;

import io.trireme.config.BackupSettings;
import io.trireme.config.ServerConfig;
import io.trireme.config.admin.AdminClient;
import io.trireme.deploy.command.ClusterTarget;
import io.trireme.deploy.command.ReportFormat;
import io.trireme.operations.backups.BackupInventory;
import io.trireme.operations.backups.BackupInventory.BackupFile;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.Callable;

/** The released spelling of {@code backup list}, which lists only scheduled backups. */
@Command(
        name = "backups",
        hidden = true,
        description = "Deprecated: use `trireme backup list`.",
        mixinStandardHelpOptions = true)
public final class StoreBackupsCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;
    @Mixin private ClusterTarget cluster;
    @Mixin private ReportFormat output;

    @Override
    public Integer call() throws IOException, InterruptedException {
        // Servers may share a directory.
        var rows =
                new TreeSet<>(
                        Comparator.comparing(BackupFile::time).thenComparing(BackupFile::file));
        if (cluster.isRemote()) {
            var listing = BackupListing.read(cluster, AdminClient.TIMEOUT);
            listing.servers().values().forEach(own -> rows.addAll(own.backups()));
            listing.warnings()
                    .forEach(one -> spec.commandLine().getErr().println("warning: " + one));
        } else {
            for (ServerConfig server : cluster.serversHere()) {
                rows.addAll(BackupInventory.files(server));
            }
        }
        PrintWriter out = spec.commandLine().getOut();
        if (output.isJson()) {
            output.print(out, Map.of("backups", rows));
        } else if (rows.isEmpty() && !cluster.isRemote()) {
            BackupSettings settings = cluster.serversHere().getFirst().backups();
            out.println(
                    "There are no scheduled backups in "
                            + settings.directory()
                            + (settings.interval().isZero() ? "; they are turned off." : " yet."));
        } else {
            String format = "%-20s  %12s  %-7s  %s%n";
            out.printf(format, "TIME", "BYTES", "SECRETS", "FILE");
            rows.forEach(row ->
                    out.printf(
                            format,
                            row.time(),
                            row.sizeBytes(),
                            row.secrets() ? "sealed" : "none",
                            row.file()));
        }
        out.flush();
        return 0;
    }
}
