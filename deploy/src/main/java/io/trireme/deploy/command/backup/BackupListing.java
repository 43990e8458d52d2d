package io.trireme.deploy.command.backup;

import io.trireme.client.ApiCall;
import io.trireme.config.CommandHint;
import io.trireme.config.ConfigException;
import io.trireme.config.ServerConfig;
import io.trireme.config.ShellText;
import io.trireme.deploy.command.ClusterTarget;
import io.trireme.deploy.command.ServerResponses;
import io.trireme.operations.backups.BackupInventory;
import io.trireme.operations.backups.BackupRoutes;
import io.trireme.operations.status.StatusTable;
import io.trireme.protection.archive.ArchiveSource;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The report of {@code backup list} for a cluster.
 *
 * @param warnings a sentence for each server that is missing from it
 */
record BackupListing(SortedMap<String, BackupInventory> servers, List<String> warnings) {
    /**
     * This machine's copies are read from its files, because they matter most while the cluster is
     * down.
     */
    static BackupListing read(ClusterTarget cluster, Duration timeout)
            throws IOException, InterruptedException {
        var servers = new TreeMap<String, BackupInventory>();
        var warnings = new ArrayList<String>();
        if (!cluster.isRemote()) {
            for (ServerConfig server : cluster.serversHere()) {
                servers.put(server.name(), BackupInventory.read(server));
            }
        }
        if (cluster.findLocal().isEmpty()) {
            try (var client = cluster.client(timeout)) {
                var call = ApiCall.get(BackupRoutes.BACKUPS);
                var responses = ServerResponses.collect(client, call, BackupInventory.class);
                servers.putAll(responses.results());
                warnings.addAll(responses.failures());
            } catch (IOException | ConfigException e) {
                if (servers.isEmpty()) {
                    throw e;
                }
                warnings.add("only this machine's copies are listed: " + e.getMessage());
            }
        }
        return new BackupListing(servers, warnings);
    }

    String text() {
        var files = new ArrayList<>(List.of(List.of("SERVER", "TIME", "BYTES", "SECRETS", "FILE")));
        var stretches = new ArrayList<ArchiveSource.Stretch>();
        var offSite = new TreeSet<String>();
        servers.forEach((name, own) -> {
            own.backups()
                    .forEach(file ->
                            files.add(
                                    List.of(
                                            name,
                                            file.time(),
                                            Long.toString(file.sizeBytes()),
                                            file.secrets() ? "sealed" : "none",
                                            file.file())));
            stretches.addAll(own.stretches());
            own.offSite().ifPresent(offSite::add);
        });
        var text =
                new StringBuilder(
                        files.size() == 1
                                ? "There are no scheduled backups.\n"
                                : "Scheduled backups:\n" + StatusTable.table(files));
        text.append(
                stretches.isEmpty()
                        ? "\nNo server has an archive.\n"
                        : "\nThe servers' archives:\n" + ArchiveListing.table(stretches));
        offSite.forEach(url ->
                text.append(
                        "\nTo list the off-site archive, run `%s`.\n"
                                .formatted(
                                        CommandHint.of("backup list " + ShellText.quoted(url)))));
        warnings.forEach(warning -> text.append("warning: " + warning + "\n"));
        return text.toString();
    }
}
