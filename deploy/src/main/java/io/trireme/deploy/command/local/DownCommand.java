package io.trireme.deploy.command.local;

import io.trireme.deploy.command.ClusterOptions;
import io.trireme.deploy.command.ProgressDisplay;
import io.trireme.deploy.command.Prompt;
import io.trireme.machine.cluster.LocalCluster;
import io.trireme.machine.localnodes.ContainerdCluster;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/** Stops the local cluster, and removes it if asked to. */
@Command(
        name = "down",
        description = "Stops the cluster that `up` started; its data is kept.",
        mixinStandardHelpOptions = true)
public final class DownCommand implements Callable<Integer> {

    @Mixin private ClusterOptions options;
    @Mixin private ProgressDisplay display;
    @Mixin private Prompt prompt;

    @Option(
            names = "--delete",
            description =
                    "also delete the cluster's directory with all its data, and its kubeconfig; files that were there before the cluster stay, and so does the key of backups elsewhere")
    private boolean delete;

    @Option(names = "--dry-run", description = "print the plan, and change nothing")
    private boolean dryRun;

    private record Report(String directory, boolean deleted) {}

    @Override
    public Integer call() throws IOException, InterruptedException {

        var place = options.place();
        LocalCluster found = options.local();
        if (dryRun) {
            return display.dryRun("the cluster in " + found.folder(), plan(found));
        }
        if (delete) {
            prompt.confirm("Delete the cluster in " + place.folder() + " with all its data?");
        }
        try (var _ = LocalCluster.lock(place.folder())) {
            var cluster = LocalCluster.require(place);
            cluster.processes().stopRunners();
            if (cluster.layout().hasRealNodes()) {
                new ContainerdCluster(cluster, (_, _) -> {}).stop(display::result);
            } else {
                cluster.processes().stopServersLast(cluster.processes().names(), display::result);
            }
            // A server may have started another one before it stopped.
            cluster.processes().stopRunners();
            if (delete) {
                cluster.delete().forEach(display::result);
                display.result(
                        (Files.exists(cluster.folder()) ? "the cluster in " : "")
                                + cluster.folder()
                                + " deleted");
            }
        }
        display.report(new Report(place.folder().toString(), delete));
        return 0;
    }

    private List<String> plan(LocalCluster cluster) throws IOException {
        var steps = new ArrayList<String>();
        for (String name : cluster.processes().names()) {
            cluster.processes().find(name).ifPresent(_ -> steps.add("stop " + name));
        }
        if (delete) {
            steps.add("delete its data, its keys and its kubeconfig");
        }
        return steps;
    }
}
