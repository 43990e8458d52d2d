package io.trireme.deploy.command.backup;

import io.trireme.config.ConfigException;
import io.trireme.config.admin.AdminClient;
import io.trireme.config.pki.EncryptionKey;
import io.trireme.config.pki.RecoveryKeys;
import io.trireme.deploy.command.ClusterTarget;
import io.trireme.deploy.command.EtcdEndpoints;
import io.trireme.deploy.command.ProgressDisplay;
import io.trireme.deploy.command.TimeoutOption;
import io.trireme.operations.backups.BackupRoutes;
import io.trireme.protection.backup.BackupTransfer;
import io.trireme.protection.backup.NewFile;
import io.trireme.protection.backup.RestorePoint;
import io.trireme.store.backup.BackupFileException;
import io.trireme.store.etcd.BackupDownload;
import io.trireme.store.etcd.EtcdTls;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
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
            "The CAs and keys are sealed beside it in FILE.secrets."
        },
        mixinStandardHelpOptions = true)
final class BackupCreateCommand implements Callable<Integer> {
    private static final Duration LOOK_LIMIT = Duration.ofSeconds(30);
    private static final Duration LIMIT = Duration.ofHours(1);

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

    @Override
    public Integer call() throws IOException, InterruptedException {
        return display.reporting(this::run);
    }

    private int run(ObjectNode result) throws IOException, InterruptedException {
        try (var made = NewFile.begin(file)) {
            result.put("dryRun", dryRun).put("file", made.target().toString());
            Optional<EtcdEndpoints> etcd = EtcdEndpoints.find(cluster);
            if (etcd.isPresent()) {
                saveFromEtcd(etcd.get(), made, result);
            } else {
                saveFromApi(made, result);
            }
            return 0;
        } catch (BackupFileException e) {
            throw new IOException("the received data is not a valid backup: " + e.getMessage(), e);
        }
    }

    private void saveFromApi(NewFile made, ObjectNode result)
            throws IOException, InterruptedException {
        try (var secrets = NewFile.begin(RestorePoint.secretsFile(made.target()));
                var client = cluster.client(timeout.orElse(LOOK_LIMIT))) {
            var plan = AdminClient.emptyPost(BackupRoutes.PLAN);
            explain(made.target(), client.send(plan, BackupRoutes.Preview.class));
            if (!BackupText.ends(spec.commandLine().getOut(), dryRun)) {
                try (var response = client.open(AdminClient.emptyPost(BackupRoutes.DOWNLOAD))) {
                    print(made.target(), BackupTransfer.receive(response, made, secrets), result);
                }
                printSealed(secrets.target());
            }
        }
    }

    /** The etcd API also serves while the Kubernetes API does not, and in older releases. */
    private void saveFromEtcd(EtcdEndpoints etcd, NewFile made, ObjectNode result)
            throws IOException {
        BackupDownload.Source source =
                etcd.firstAnswer((address, tls) ->
                        BackupDownload.look(address, tls, timeout.orElse(LOOK_LIMIT)));
        explain(
                made.target(),
                new BackupRoutes.Preview(
                        etcd.clusterId(),
                        source.revision().value(),
                        source.inUseBytes(),
                        source.hasLeader()));
        if (!BackupText.ends(spec.commandLine().getOut(), dryRun)) {
            RestorePoint point = etcd.firstAnswer((address, tls) -> fetch(address, tls, made));
            print(made.keep(), point, result);
            seal(made.target());
            keepLocalKeys(point);
        }
    }

    private void print(Path backup, RestorePoint point, ObjectNode result) {
        spec.commandLine().getOut().println();
        BackupText.print(spec.commandLine().getOut(), backup.toString(), point);
        BackupText.put(result, point);
    }

    private void printSealed(Path secrets) {
        spec.commandLine()
                .getErr()
                .println(
                        "The CAs and keys are in "
                                + secrets
                                + ", sealed with the recovery key. A restore needs your own copy of that key.");
    }

    /** The backup is valid without the secrets, so a failure is only a warning. */
    private void seal(Path backup) {
        try {
            printSealed(RestorePoint.seal(cluster.serversHere().getFirst(), backup));
        } catch (IOException | ConfigException e) {
            spec.commandLine()
                    .getErr()
                    .println(
                            "trireme: the CAs and keys were not saved beside the backup: "
                                    + e.getMessage());
        }
    }

    /** A local cluster's directory is often deleted or moved before its backup is restored. */
    private void keepLocalKeys(RestorePoint point) throws IOException {
        if (cluster.server().isPresent()) {
            return;
        }
        Path pkiDir = cluster.serversHere().getFirst().pkiDir();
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

    private RestorePoint fetch(InetSocketAddress door, EtcdTls tls, NewFile made)
            throws IOException {
        made.write(out -> BackupDownload.fetch(door, tls, timeout.orElse(LIMIT), out));
        return RestorePoint.read(made.part(), RecoveryKeys.NONE);
    }
}
