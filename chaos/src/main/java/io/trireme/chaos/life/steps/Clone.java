package io.trireme.chaos.life.steps;

import io.trireme.chaos.life.Step;
import io.trireme.chaos.life.StepContext;
import io.trireme.chaos.life.plan.StepType;
import io.trireme.chaos.life.plan.StepTypes;
import io.trireme.chaos.targets.Directories;
import io.trireme.chaos.targets.LocalMachine;
import io.trireme.chaos.targets.LocalService;
import io.trireme.chaos.targets.Undo;

import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A copy of a server's machine that starts at another address, with access to its peers and its
 * bucket.
 */
record Clone(Site site) implements Step {
    private static final String HOST = "127.0.0.99";

    @Override
    public StepType type() {
        return StepTypes.CLONE;
    }

    @Override
    public void prepare(StepContext context) throws IOException, InterruptedException {
        site.target(context).snapshot(directory());
        Retries.require(
                () -> {
                    Directories.delete(directory().resolve("pki"));
                    Directories.copy(site.cluster().pki(), directory().resolve("pki"));
                });
        LocalMachine original = site.target(context);
        ObjectNode configuration =
                original.configuration()
                        .put("data-dir", directory().resolve("data").toString())
                        .put("pki-dir", directory().resolve("pki").toString())
                        .put("api-bind", HOST + ":" + original.address("api-bind").getPort())
                        .remove(List.of("etcd-bind", "etcd-members"));
        configuration
                .withObjectProperty("members")
                .put(original.name(), HOST + ":" + original.peer().getPort());
        Files.writeString(directory().resolve("server.yaml"), LocalMachine.yaml(configuration));
    }

    @Override
    public void run(StepContext context) throws IOException, InterruptedException {
        LocalService clone = site.cluster().startServer(directory().resolve("server.yaml"));
        try {
            Retries.require(
                    () ->
                            Retries.expect(
                                    clone.isRunning() || clone.hasGivenUp(),
                                    "the clone does not start"));
            context.begin();
            if (Retries.attempt(
                    context,
                    context.planned().length().plusSeconds(15),
                    () -> Retries.expect(clone.hasGivenUp(), "the clone keeps running"))) {
                context.log(clone.lastMessage());
            }
        } finally {
            Undo _ = clone.stop("KILL");
        }
        Directories.delete(directory());
    }

    private Path directory() {
        return site.cluster().file("clone");
    }
}
