package io.trireme.deploy.command.local;

import io.trireme.config.CommandHint;
import io.trireme.config.admin.RejectedException;
import io.trireme.deploy.command.ClusterOptions;
import io.trireme.deploy.command.CommandGroup;
import io.trireme.deploy.command.ProgressDisplay;
import io.trireme.machine.cluster.LocalCluster;
import io.trireme.machine.localnodes.ContainerdCluster;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The commands for the images of a local cluster's real nodes. */
@Command(
        name = "image",
        description = "Manages the images of a local cluster's real nodes.",
        mixinStandardHelpOptions = true)
public final class ImageCommand extends CommandGroup {
    @Mixin private ClusterOptions options;

    private record Report(String file, List<String> nodes) {}

    @Command(
            name = "import",
            description = "Loads an image archive into every node, now and after each restart.",
            mixinStandardHelpOptions = true)
    int importArchive(
            @Parameters(
                            paramLabel = "FILE",
                            description =
                                    "a tar file from docker save or podman save, or an OCI archive; may be gzipped")
                    Path file,
            @Option(names = "--dry-run", description = "print the plan, and change nothing")
                    boolean dryRun,
            @Mixin ProgressDisplay display)
            throws IOException, InterruptedException {
        var cluster = options.local();
        if (!cluster.layout().hasRealNodes()) {
            throw new RejectedException(
                    "the cluster in %s has hollow nodes, which need no images; real nodes come with: sudo %s"
                            .formatted(
                                    cluster.folder(),
                                    CommandHint.of("up --runtime containerd", cluster.folder())));
        }
        List<String> nodes = cluster.layout().nodes();
        try (var _ = LocalCluster.lock(cluster.folder())) {
            var containerd =
                    new ContainerdCluster(cluster, (what, how) -> display.result(what + " " + how));
            if (dryRun) {
                return display.dryRun(
                        "the cluster in " + cluster.folder(),
                        containerd.imageNames(file).stream()
                                .map(name -> "import " + name + " into " + String.join(", ", nodes))
                                .toList());
            }
            containerd.importImages(file);
        }
        display.report(new Report(file.toAbsolutePath().toString(), nodes));
        return 0;
    }
}
