package io.trireme.deploy.command.access;

import io.trireme.client.ApiCall;
import io.trireme.config.admin.AdminClient;
import io.trireme.config.admin.RejectedException;
import io.trireme.config.pki.EncryptionKey;
import io.trireme.config.pki.RecoveryKey;
import io.trireme.config.pki.RecoveryKeys;
import io.trireme.deploy.command.ClusterTarget;
import io.trireme.deploy.command.CommandGroup;
import io.trireme.deploy.command.OperationOptions;
import io.trireme.deploy.command.ProgressDisplay;
import io.trireme.deploy.command.Prompt;
import io.trireme.deploy.command.ServerResponses;
import io.trireme.deploy.command.TimeoutOption;
import io.trireme.deploy.command.WaitOption;
import io.trireme.deploy.command.backup.ArchivePurge;
import io.trireme.operations.backups.BackupRoutes;
import io.trireme.operations.rotation.RecoveryKeyRotation;
import io.trireme.protection.backup.NewFile;
import io.trireme.protection.encryption.SecretsRoutes;
import io.trireme.protection.encryption.SecretsStatus;
import io.trireme.protection.encryption.SecretsStatus.Progress;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Encryption at rest. The servers do the work, so the command can be stopped at any time. */
@Command(
        name = "secrets",
        description =
                "Shows and rotates the encryption of Secrets at rest, and replaces the recovery key.",
        mixinStandardHelpOptions = true)
public final class SecretsCommand extends CommandGroup {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Mixin private ClusterTarget cluster;

    @Command(
            name = "status",
            description = {
                "Shows the keys in use and each server's progress.",
                "Exits with 1 if Secrets are not encrypted, or a rotation has not finished."
            },
            mixinStandardHelpOptions = true)
    int status(@Mixin ProgressDisplay display, @Mixin TimeoutOption timeout)
            throws IOException, InterruptedException {
        try (var client = cluster.client(timeout.orElse(TIMEOUT))) {
            SecretsStatus status =
                    ServerResponses.first(
                            client, ApiCall.get(SecretsRoutes.STATUS), SecretsStatus.class);
            display.report(status, out -> SecretsText.print(out, status));
            return status.encrypted() && status.progress() == Progress.done ? 0 : 1;
        }
    }

    @Command(
            name = "rotate",
            description = {
                "Encrypts all Secrets with a new data key, and erases the old values from the store.",
                "It turns encryption on in a cluster that has no key. The servers finish the",
                "rotation if this command is stopped; one that is down catches up by itself."
            },
            mixinStandardHelpOptions = true)
    int rotate(
            @Option(
                            names = "--new-key",
                            description =
                                    "also add a new key to encryption.key on every server, and change to it; all servers must be up")
                    boolean newKey,
            @Option(
                            names = "--purge-archive",
                            description =
                                    "afterwards purge the archive and the scheduled backups, which otherwise keep the old values until they expire")
                    boolean purgeArchive,
            @Option(
                            names = "--dry-run",
                            description = "print what would be done, and change nothing")
                    boolean dryRun,
            @Mixin Prompt prompt,
            @Mixin UnarchivedOption unarchived,
            @Mixin WaitOption wait,
            @Mixin ProgressDisplay display,
            @Mixin TimeoutOption timeout)
            throws IOException, InterruptedException {
        try (var client = cluster.client(timeout.orElse(TIMEOUT))) {
            ServerResponses<SecretsStatus> before = readAll(client);
            SortedMap<String, SecretsStatus> servers = before.results();
            boolean addsKey = newKey || servers.firstEntry().getValue().needsKey();
            if (addsKey && !before.failures().isEmpty()) {
                throw new IOException(
                        "a new encryption key must reach every server; "
                                + before.failures().getFirst());
            }
            var steps = new ArrayList<String>();
            if (addsKey) {
                steps.add("add an encryption key on every server");
            }
            steps.add("encrypt all Secrets with a new data key");
            steps.add(
                    "erase the old values"
                            + (purgeArchive
                                    ? ", the archive's history and the old scheduled backups"
                                    : ""));
            if (dryRun) {
                return display.dryRun(cluster.name(), steps);
            }
            display.progress("Plan for " + cluster.name() + ": " + String.join(", ", steps) + ".");
            if (purgeArchive) {
                prompt.confirm(ArchivePurge.question(cluster));
            }
            String keyId = addsKey ? distributeKey(client, servers.keySet(), display) : "";
            long generation =
                    post(
                                    client,
                                    servers.firstKey(),
                                    SecretsRoutes.ROTATE + unarchived.query(),
                                    keyId)
                            .required("generation")
                            .asLong();
            display.progress("Rotation " + generation + " has begun.");
            SecretsStatus after = wait.until("rotation", "secrets", () -> requireRotated(client));
            if (purgeArchive) {
                var _ = ArchivePurge.purgeAndWait(client, wait, display::progress);
            } else {
                display.progress(
                        "The archive and the scheduled backups keep the old values until they expire; `%s` deletes them."
                                .formatted(cluster.hint("backup purge")));
            }
            display.report(after, out -> SecretsText.print(out, after));
            return 0;
        }
    }

    @Command(
            name = "rotate-recovery-key",
            description = {
                "Replaces recovery.key on all servers, and says which key opens what.",
                "The old key is kept, because earlier backups need it. Nothing restarts."
            },
            mixinStandardHelpOptions = true)
    int rotateRecoveryKey(@Mixin OperationOptions operation, @Mixin UnarchivedOption unarchived)
            throws IOException, InterruptedException {
        if (cluster.isRemote()) {
            try {
                return operation.run(cluster, RecoveryKeyRotation.KIND, unarchived.parameters());
            } finally {
                // Also after a failure, because some servers may have the new key.
                operation
                        .display()
                        .progress(
                                "Once the key is replaced, your copy opens only earlier backups. Keep it, and run `%s`."
                                        .formatted(
                                                cluster.hint(
                                                        "secrets save-recovery-key NEW_FILE")));
            }
        }
        Path pkiDir = cluster.pkiDir();
        Optional<RecoveryKey> old = RecoveryKeys.findCurrent(pkiDir);
        int exitCode = operation.run(cluster, RecoveryKeyRotation.KIND, unarchived.parameters());
        // Also after a failure, because the operator needs a key that is in use anywhere.
        if (!RecoveryKeys.findCurrent(pkiDir).equals(old)) {
            SecretsText.printRecoveryKeys(operation.display().results(), pkiDir, cluster::hint);
        }
        return exitCode;
    }

    @Command(
            name = "save-recovery-key",
            description = {
                "Saves the cluster's current recovery key to a new file.",
                "Keep it apart from the backups: together they hold all keys and Secrets."
            },
            mixinStandardHelpOptions = true)
    int saveRecoveryKey(
            @Parameters(paramLabel = "FILE", description = "the file to create; it must not exist")
                    Path file,
            @Mixin ProgressDisplay display)
            throws IOException, InterruptedException {
        try (var made = NewFile.begin(file);
                var client = cluster.client()) {
            var call = AdminClient.emptyPost(BackupRoutes.RECOVERY_KEY);
            var responses = ServerResponses.collect(client, call, BackupRoutes.KeyFile.class);
            var keys = responses.results().values().stream().distinct().toList();
            if (keys.size() > 1) {
                throw new RejectedException(
                        "the servers have different recovery keys; wait until a running rotation has ended, or run `%s`"
                                .formatted(cluster.hint("secrets rotate-recovery-key")));
            }
            responses.failures().forEach(failure -> display.progress("warning: " + failure));
            made.write(out -> out.write(keys.getFirst().text().getBytes(StandardCharsets.UTF_8)));
            String id = RecoveryKey.read(made.part()).id();
            display.result(
                    "Saved the recovery key %s of %s to %s."
                            .formatted(id, cluster.name(), made.keep()));
            display.report(new TreeMap<>(Map.of("file", made.target().toString(), "key", id)));
            return 0;
        }
    }

    /** A key that reaches only some servers stays unused. */
    private static String distributeKey(
            AdminClient client, Set<String> servers, ProgressDisplay display)
            throws IOException, InterruptedException {
        var key = EncryptionKey.generate();
        for (String server : servers) {
            var _ = post(client, server, SecretsRoutes.KEYS, key.base64());
        }
        display.progress(
                "Added the key %s to %s on every server. Keep a copy of that file: new backups need it."
                        .formatted(key.id(), EncryptionKey.FILE_NAME));
        return key.id();
    }

    /** Requires that the rotation is done on every server that responds. */
    private static SecretsStatus requireRotated(AdminClient client)
            throws IOException, InterruptedException {
        SortedMap<String, SecretsStatus> up = readAll(client).results();
        SecretsStatus status = up.firstEntry().getValue();
        if (status.progress() == Progress.rewriting
                || status.servers().stream()
                        .anyMatch(one -> !one.erased() && up.containsKey(one.name()))) {
            throw new IOException("it is still " + status.progress());
        }
        return status;
    }

    /** The status according to each server that has a quorum. */
    private static ServerResponses<SecretsStatus> readAll(AdminClient client)
            throws IOException, InterruptedException {
        return ServerResponses.collect(
                client, ApiCall.get(SecretsRoutes.STATUS), SecretsStatus.class);
    }

    private static JsonNode post(AdminClient client, String server, String path, String text)
            throws IOException, InterruptedException {
        var call =
                new ApiCall("POST", path, new TreeMap<>(), text.getBytes(StandardCharsets.UTF_8));
        try {
            return ServerResponses.send(client, server, call, JsonNode.class);
        } catch (IOException e) {
            throw new IOException(server + ": " + e.getMessage(), e);
        }
    }
}
