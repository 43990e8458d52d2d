package io.trireme.chaos.life.steps;

import io.trireme.chaos.life.Step;
import io.trireme.chaos.life.StepContext;
import io.trireme.chaos.life.plan.StepType;
import io.trireme.chaos.life.plan.StepTypes;
import io.trireme.chaos.targets.Command;
import io.trireme.chaos.targets.Directories;
import io.trireme.chaos.targets.LocalMachine;
import io.trireme.chaos.targets.Undo;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * The loss of all servers with their keys, and a restore at their addresses from the bucket and the
 * recovery keys.
 */
record Restore(Site site) implements Step {
    private static final Pattern REVISION = Pattern.compile("and --to-revision (\\d+)");

    @Override
    public StepType type() {
        return StepTypes.RESTORE;
    }

    @Override
    public void prepare(StepContext context) throws IOException, InterruptedException {
        site.safePoint().advance(site, context);
    }

    @Override
    public void run(StepContext context) throws IOException, InterruptedException {
        restore(site.stepTerminal(context));
    }

    void restore(Terminal terminal) throws IOException, InterruptedException {
        List<LocalMachine> servers = site.cluster().servers();
        String clusterId = UUID.randomUUID().toString();
        try (var _ = Undo.all(servers, LocalMachine::stopServer)) {
            List<Path> keys = site.keys().collect();
            var arguments =
                    new ArrayList<>(List.of("--work=" + site.cluster().directory().getParent()));
            keys.forEach(key -> arguments.add("--recovery-key=" + key));
            arguments.add(site.safePoint().archive().toString());
            for (Path file : Directories.list(site.cluster().pki())) {
                Directories.delete(file);
            }
            for (LocalMachine machine : servers) {
                Retries.require(() -> {
                    machine.erase();
                    machine.configure(
                            site.cluster()
                                    .withAllMembers(machine.configuration())
                                    .put("cluster-id", clusterId)
                                    .without("join"));
                    Command.Exit exit =
                            terminal.typeOn(
                                    machine, "backup restore", arguments.toArray(String[]::new));
                    Terminal.requireSuccess(exit);
                    // A clone may still be uploading, so the other servers get this one's
                    // revision.
                    REVISION.matcher(exit.output())
                            .results()
                            .filter(_ -> machine.equals(servers.getFirst()))
                            .forEach(found -> arguments.add("--to-revision=" + found.group(1)));
                    site.safePoint().abandonLaterWrites(terminal.context(), exit);
                    site.cluster().follow(machine);
                });
            }
        }
        Retries.attempt(
                terminal.context(),
                Duration.ofSeconds(30),
                () -> site.api().requireReady(servers.getFirst()));
    }
}
