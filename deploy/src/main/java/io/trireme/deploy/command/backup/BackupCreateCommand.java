package io.trireme.deploy.command.backup;

import io.trireme.config.ConfigException;
import io.trireme.config.admin.AdminClient;
import io.trireme.config.pki.EncryptionKey;
import io.trireme.deploy.command.ClusterTarget;
import io.trireme.deploy.command.ProgressDisplay;
import io.trireme.deploy.command.ServerResponses;
import io.trireme.deploy.command.TimeoutOption;
import io.trireme.deploy.command.volume.VolumeListing;
import io.trireme.deploy.command.volume.VolumeTasks;
import io.trireme.operations.backups.BackupRoutes;
import io.trireme.protection.backup.BackupTransfer;
import io.trireme.protection.backup.NewFile;
import io.trireme.protection.backup.RestorePoint;
import io.trireme.protection.volume.VolumeRequest;
import io.trireme.store.backup.BackupFileException;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/** Saves the store of a running cluster to one file. */
@Command(
        name = "create",
        description = {
            "Saves the store of a running cluster to a new file and verifies it.",
            "Secrets are in it as they are stored: encrypted, if encryption is on.",
            "The CAs and keys are sealed beside it in FILE.secrets.",
            "With an off-site archive, it first copies the local volumes there, and exits with 1 if one fails."
        },
        mixinStandardHelpOptions = true)
final class BackupCreateCommand implements Callable<Integer> {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Spec private CommandSpec spec;
    @Mixin private ClusterTarget cluster;
    @Mixin private ProgressDisplay display;
    @Mixin private TimeoutOption timeout;

    @Parameters(paramLabel = "FILE", description = "the file to create; it must not exist")
    private Path file;

    @Option(
            names = "--dry-run",
            description = "query the cluster, print what would be saved, and exit")
    private boolean dryRun;

    @Option(names = "--no-volumes", description = "do not copy the local volumes")
    private boolean noVolumes;

    @Override
    public Integer call() throws IOException, InterruptedException {
        return display.reporting(this::run);
    }

    private int run(ObjectNode result) throws IOException, InterruptedException {
        try (var data = NewFile.begin(file);
                var secrets = NewFile.begin(RestorePoint.secretsFile(data.target()));
                var client = cluster.client(timeout.orElse(TIMEOUT))) {
            result.put("dryRun", dryRun).put("file", data.target().toString());
            var plan = AdminClient.emptyPost(BackupRoutes.PLAN);
            var source = ServerResponses.first(client, plan, BackupRoutes.Preview.class);
            explain(data.target(), source);
            PrintWriter out = spec.commandLine().getOut();
            if (BackupText.ends(out, dryRun)) {
                return 0;
            }
            boolean volumesCopied = noVolumes || !source.hasLeader() || copyVolumes(client, out);
            result.put("volumesFailed", !volumesCopied);
            RestorePoint point;
            try (var response = client.open(AdminClient.emptyPost(BackupRoutes.DOWNLOAD))) {
                point = BackupTransfer.receive(response, data, secrets);
            }
            out.println();
            BackupText.print(out, data.target().toString(), point);
            BackupText.put(result, point);
            spec.commandLine()
                    .getErr()
                    .printf(
                            "The CAs and keys are in %s, sealed with the recovery key. A restore needs your own copy of that key.%n",
                            secrets.target());
            if (cluster.findLocal().isPresent()) {
                keepLocalKeys(point);
            }
            return volumesCopied ? 0 : 1;
        } catch (BackupFileException e) {
            throw new IOException("the received data is not a valid backup: " + e.getMessage(), e);
        }
    }

    /** Returns whether none has failed. The store is saved in any case. */
    private boolean copyVolumes(AdminClient client, PrintWriter out) throws InterruptedException {
        try {
            Optional<VolumeRequest.Claims> claims = VolumeListing.find(client);
            if (claims.isEmpty() || claims.get().items().isEmpty()) {
                return true;
            } else if (!claims.get().offSite()) {
                out.println("The local volumes are not copied, because archive-url is not set.");
                return true;
            }
            var tasks = new VolumeTasks(client, out, spec.commandLine().getErr());
            var request = VolumeRequest.of(VolumeRequest.Verb.BACKUP, "", "");
            boolean complete = tasks.explain(request).omissions().isEmpty();
            return !VolumeTasks.anyFailed(tasks.await(tasks.submit(request))) && complete;
        } catch (IOException e) {
            out.println("warning: the local volumes were not copied: " + e.getMessage());
            return false;
        }
    }

    /** A local cluster's directory is often deleted or moved before its backup is restored. */
    private void keepLocalKeys(RestorePoint point) throws IOException {
        Path pkiDir = cluster.pkiDir();
        Path copy = EncryptionKey.besideLocalCluster(pkiDir);
        PrintWriter err = spec.commandLine().getErr();
        try {
            if (point.withEncryptionKeys(List.of()).saveEncryptionKeys(copy)) {
                err.println("A restore on this machine finds the encryption key in " + copy + ".");
            }
        } catch (IOException | ConfigException e) {
            err.printf(
                    "trireme: cannot write %s (%s); keep a copy of %s for a restore%n",
                    copy, e.getMessage(), EncryptionKey.file(pkiDir));
        }
    }

    private void explain(Path target, BackupRoutes.Preview source) {
        cluster.announce();
        PrintWriter out = spec.commandLine().getOut();
        out.printf("The backup saves the cluster's store to a new file, %s:%n", target);
        BackupText.line(out, "cluster", source.clusterId());
        BackupText.line(
                out, "revision", source.revision() + ", or the current one when the copy starts");
        BackupText.line(out, "content", "all keys, leases, users and roles, without their history");
        BackupText.line(
                out,
                "size",
                "the store holds %d bytes, including history".formatted(source.inUseBytes()));
        out.println(
                """
                The cluster keeps running and is not changed. The server that streams the backup
                needs free disk space for a temporary copy.\
                """);
        if (!source.hasLeader()) {
            out.println(
                    """
                    That server has no leader. Without a quorum it saves its local state, and
                    writes that other members acknowledged may be missing.\
                    """);
        }
    }
}
