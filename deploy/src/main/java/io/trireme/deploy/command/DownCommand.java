package io.trireme.deploy.command;

import io.trireme.deploy.cluster.LocalCluster;
import io.trireme.deploy.localnodes.ContainerdCluster;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.util.concurrent.Callable;

/** Stops the local cluster, and removes it if asked to. */
@Command(
        name = "down",
        description = "Stops the cluster that `up` started; its data is kept.",
        mixinStandardHelpOptions = true)
public final class DownCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;
    @Mixin private ClusterOptions options;
    @Mixin private JsonReport report;

    @Option(
            names = "--delete",
            description =
                    "also delete the cluster's directory with all its data, and its kubeconfig; files that were there before the cluster stay, and so does the key of backups elsewhere")
    private boolean delete;

    @Override
    public Integer call() throws IOException, InterruptedException {
        return report.of(this::run);
    }

    private int run(ObjectNode result) throws IOException, InterruptedException {
        var place = options.place();
        var _ = options.local();
        try (var _ = LocalCluster.lock(place.folder())) {
            var cluster = LocalCluster.require(place);
            cluster.processes().stopRunners();
            if (cluster.layout().hasRealNodes()) {
                new ContainerdCluster(cluster, (_, _) -> {}).stop(this::line);
            } else {
                cluster.processes().stopServersLast(cluster.processes().names(), this::line);
            }
            // A server may have started another one before it stopped.
            cluster.processes().stopRunners();
            if (delete) {
                cluster.delete().forEach(this::line);
                line(
                        (Files.exists(cluster.folder()) ? "the cluster in " : "")
                                + cluster.folder()
                                + " deleted");
            }
        }
        result.put("directory", place.folder().toString()).put("deleted", delete);
        return 0;
    }

    private void line(String text) {
        spec.commandLine().getOut().println(text);
        spec.commandLine().getOut().flush();
    }
}
