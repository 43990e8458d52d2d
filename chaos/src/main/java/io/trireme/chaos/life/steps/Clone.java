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

    /** The steps that leave the original within the clone's reach, so that the clone must stop. */
    private static final List<StepType> HARMLESS =
            List.of(
                    StepTypes.CLONE,
                    StepTypes.ROTATE_SECRETS,
                    StepTypes.ROTATE_ENCRYPTION_KEY,
                    StepTypes.ROTATE_RECOVERY_KEY,
                    StepTypes.RENEW_CERTIFICATES,
                    StepTypes.ADD_ON,
                    StepTypes.UNDELETE,
                    StepTypes.REVERT_CHANGE,
                    StepTypes.REVOKE_USER,
                    StepTypes.VOLUME_BACKUP,
                    StepTypes.VOLUME_MOVE,
                    StepTypes.VOLUME_RESTORE,
                    StepTypes.VOLUME_LOST,
                    StepTypes.PAUSE_AGENT,
                    StepTypes.BUCKET_DOWN,
                    StepTypes.BUCKET_FULL,
                    StepTypes.QUOTA_FULL,
                    StepTypes.COMMAND_INTERRUPTED,
                    StepTypes.COMMAND_TWICE);

    @Override
    public StepType type() {
        return StepTypes.CLONE;
    }

    @Override
    public void prepare(StepContext context) throws IOException, InterruptedException {
        site.target(context).snapshot(directory());
        Retries.require(() -> {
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
            Retries.require(() ->
                    Retries.expect(
                            clone.isRunning() || clone.hasGivenUp(), "the clone does not start"));
            context.begin();
            Retries.Check stopped =
                    () -> Retries.expect(clone.hasGivenUp(), "the clone keeps running");
            if (HARMLESS.containsAll(context.round().types())) {
                Retries.require(stopped);
            }
            if (Retries.attempt(context, context.planned().length().plusSeconds(15), stopped)) {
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
