package io.trireme.deploy.command.setup;

import io.trireme.config.admin.AdminClient;
import io.trireme.config.wait.Wait;
import io.trireme.deploy.command.Retry;
import io.trireme.deploy.command.volume.VolumeListing;
import io.trireme.deploy.command.volume.VolumeTasks;
import io.trireme.protection.volume.VolumeRequest;

import picocli.CommandLine.Option;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;

/** What {@code init --restore} does about the data on local volumes. */
final class InitVolumes {
    @Option(
            names = "--nodes-lost",
            description =
                    "with --restore: declare all old machines lost, and fill each local volume from its copy once the nodes have joined; a node that returns in time keeps its data")
    private boolean lost;

    boolean isDeclared() {
        return lost;
    }

    /**
     * Does not wait for the tasks, which need the machines that join later.
     *
     * @param moment that of the objects, if later copies would not fit them
     */
    void submit(Path serverConfig, Optional<Instant> moment, Consumer<String> say)
            throws IOException, InterruptedException {
        var request = VolumeRequest.replaceAll(moment);
        String command =
                "trireme volume restore --all --lost"
                        + moment.map(time -> " --to-time " + time).orElse("");
        var text = new StringWriter();
        try (var client = new AdminClient(() -> InitAddons.connection(serverConfig))) {
            if (VolumeListing.read(client).items().isEmpty()) {
                return;
            }
            var writer = new PrintWriter(text);
            var tasks = new VolumeTasks(client, writer, writer);
            var _ = tasks.explain(request);
            if (lost) {
                // A cluster from an earlier release's backup raises its version just after its
                // start.
                var _ =
                        Wait.upTo(Retry.LIMIT)
                                .retry(() -> tasks.submit(request), IOException.class::isInstance);
            }
        } catch (IOException e) {
            say.accept(
                    "\nwarning: the local volumes are not restored: %s. Later, run `%s`."
                            .formatted(e.getMessage(), command));
            return;
        }
        say.accept(
                (lost
                                ? "\nThe local volumes are filled once the nodes have joined; see `trireme volume list`.\n"
                                : "\nNodes that join again keep their local volumes. For those that are lost, run `%s`, which does this:\n"
                                        .formatted(command))
                        + text.toString().indent(2).stripTrailing());
    }
}
