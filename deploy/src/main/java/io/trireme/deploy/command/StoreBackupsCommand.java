package io.trireme.deploy.command;

import io.trireme.deploy.backup.BackupDirectory;
import io.trireme.deploy.backup.RestorePoint;
import io.trireme.deploy.config.BackupSettings;
import io.trireme.deploy.config.ServerConfig;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.Callable;

/** Lists the scheduled backups on this machine. */
@Command(
        name = "backups",
        description = "Lists the scheduled backups on this machine, the oldest first.",
        mixinStandardHelpOptions = true)
public final class StoreBackupsCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;
    @Mixin private ClusterTarget cluster;
    @Mixin private ReportFormat output;

    /**
     * One backup in the report.
     *
     * @param secrets whether sealed secrets lie beside it
     */
    record Row(String file, String time, long sizeBytes, boolean secrets) {}

    @Override
    public Integer call() throws IOException {
        var servers = cluster.serversHere();
        // Servers may share a directory.
        var rows = new TreeSet<>(Comparator.comparing(Row::time).thenComparing(Row::file));
        for (ServerConfig server : servers) {
            for (var backup : new BackupDirectory(server).all()) {
                Path file = backup.file();
                rows.add(
                        new Row(
                                file.toString(),
                                backup.time().toString(),
                                Files.size(file),
                                Files.exists(RestorePoint.secretsFile(file))));
            }
        }
        PrintWriter out = spec.commandLine().getOut();
        if (output.isJson()) {
            output.print(out, Map.of("backups", rows));
        } else if (rows.isEmpty()) {
            BackupSettings settings = servers.getFirst().backups();
            out.println(
                    "There are no scheduled backups in "
                            + settings.directory()
                            + (settings.interval().isZero() ? "; they are turned off." : " yet."));
        } else {
            String format = "%-20s  %12s  %-7s  %s%n";
            out.printf(format, "TIME", "BYTES", "SECRETS", "FILE");
            rows.forEach(
                    row ->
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
