package io.trireme.deploy.command.access;

import io.trireme.config.admin.AdminClient;
import io.trireme.config.admin.RejectedException;
import io.trireme.deploy.command.ClusterTarget;
import io.trireme.deploy.command.OperationOptions;
import io.trireme.deploy.command.ProgressDisplay;
import io.trireme.deploy.command.Retry;
import io.trireme.operations.rotation.RotationPlans;
import io.trireme.operations.rotation.RotationReport;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

import java.io.IOException;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;

/** Rotates the CAs and the service account key. */
@Command(
        name = "rotate-ca",
        description = {
            "Replaces every CA and the service account key, and reissues the certificates of servers, nodes and the administrator.",
            "The old keys stay trusted until you run `rotate-ca finish`."
        },
        mixinStandardHelpOptions = true)
final class RotateCaCommand implements Callable<Integer> {

    @ParentCommand private CertificatesCommand parent;
    @Mixin private OperationOptions operation;
    @Mixin private UnarchivedOption unarchived;

    enum Stage {
        finish
    }

    @Parameters(
            arity = "0..1",
            paramLabel = "finish",
            description =
                    "list who still uses the old keys, then drop them and restart the servers; with --dry-run, only list")
    private Stage stage;

    @Option(
            names = "--force",
            description =
                    "go on although Ready nodes or your own kubeconfig would be locked out, or rotate again before the finish")
    private boolean force;

    @Override
    public Integer call() throws IOException, InterruptedException {
        boolean finish = stage == Stage.finish;
        ClusterTarget cluster = parent.cluster();
        ProgressDisplay display = operation.display();
        Optional<String> lockout = Retry.call(() -> RotationLockout.find(cluster, finish));
        if (lockout.isPresent() && !force && !operation.isDryRun()) {
            throw new RejectedException(
                    lockout.get() + ". Nothing was changed; --force skips this check");
        }
        lockout.ifPresent(reason -> display.progress("warning: " + reason));
        var parameters = new TreeMap<>(unarchived.parameters());
        if (force) {
            parameters.put(RotationPlans.FORCE, "true");
        }
        if (finish) {
            parameters.put(RotationPlans.FINISH, "true");
            report(cluster).lines().forEach(display::result);
            return operation.run(cluster, RotationPlans.KIND, parameters);
        }
        int exitCode = operation.run(cluster, RotationPlans.KIND, parameters);
        if (exitCode == 0 && operation.waitsForEnd()) {
            report(cluster).nodeLines().forEach(display::result);
            // Otherwise the servers could miss what the operator does next with an old certificate.
            Thread.sleep(RotationReport.RECORDING_DELAY);
            if (cluster.isRemote()) {
                display.result(
                        "Your own kubeconfig was not changed; "
                                + RotationLockout.remedy(cluster)
                                + ".");
            }
            display.result(
                    "Give users new kubeconfigs. Restart the DaemonSets of CNI plugins, and pods that read their token only once. Then run `%s`."
                            .formatted(cluster.hint("certificates rotate-ca finish")));
        }
        return exitCode;
    }

    private static RotationReport report(ClusterTarget cluster)
            throws IOException, InterruptedException {
        try (AdminClient json = cluster.client()) {
            return Retry.call(() -> json.get(RotationReport.PATH, RotationReport.class));
        }
    }
}
