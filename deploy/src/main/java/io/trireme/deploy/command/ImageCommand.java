package io.trireme.deploy.command;

import io.trireme.deploy.cluster.LocalCluster;
import io.trireme.deploy.config.CommandHint;
import io.trireme.deploy.config.ConfigException;
import io.trireme.deploy.localnodes.ContainerdCluster;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import tools.jackson.databind.node.JsonNodeFactory;

import java.io.IOException;
import java.nio.file.Path;

/** The commands for the images of a local cluster's real nodes. */
@Command(
        name = "image",
        description = "Manages the images of a local cluster's real nodes.",
        mixinStandardHelpOptions = true)
public final class ImageCommand implements Runnable {
    @Spec private CommandSpec spec;
    @Mixin private ClusterOptions options;

    @Override
    public void run() {
        spec.commandLine().usage(spec.commandLine().getOut());
    }

    @Command(
            name = "import",
            description = "Loads an image archive into every node, now and after each restart.",
            mixinStandardHelpOptions = true)
    void importArchive(
            @Parameters(
                            paramLabel = "FILE",
                            description =
                                    "a tar file from docker save or podman save, or an OCI archive; may be gzipped")
                    Path file,
            @Mixin ReportFormat output)
            throws IOException, InterruptedException {
        var cluster = options.local();
        if (!cluster.layout().hasRealNodes()) {
            throw new ConfigException(
                    "the cluster in %s has hollow nodes, which need no images; real nodes come with: sudo %s"
                            .formatted(
                                    cluster.folder(),
                                    CommandHint.of("up --runtime containerd", cluster.folder())));
        }
        var out = output.isJson() ? spec.commandLine().getErr() : spec.commandLine().getOut();
        try (var _ = LocalCluster.lock(cluster.folder())) {
            new ContainerdCluster(cluster, (what, how) -> out.println(what + " " + how))
                    .importImages(file);
        } finally {
            out.flush();
        }
        if (output.isJson()) {
            var result =
                    JsonNodeFactory.instance
                            .objectNode()
                            .put("file", file.toAbsolutePath().toString());
            cluster.layout().nodes().forEach(result.putArray("nodes")::add);
            spec.commandLine().getOut().println(result.toPrettyString());
        }
    }
}
