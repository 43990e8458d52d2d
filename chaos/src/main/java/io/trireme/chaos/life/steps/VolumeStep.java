package io.trireme.chaos.life.steps;

import io.trireme.chaos.life.Step;
import io.trireme.chaos.life.StepContext;
import io.trireme.chaos.life.check.Invariant;
import io.trireme.chaos.life.plan.StepType;
import io.trireme.chaos.life.plan.StepTypes;
import io.trireme.chaos.targets.Command;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A backup, a move or a restore of the {@link VolumeWriter}'s volume, or the loss of its node. What
 * the round's faults defeat must work afterwards.
 */
final class VolumeStep implements Step {
    private final Site site;
    private final StepType type;
    private final VolumeWriter writer;
    private final Optional<String> needs;

    private volatile String node = "";
    private volatile String copy = "";
    private volatile boolean acknowledged;

    VolumeStep(Site site, StepType type, VolumeWriter writer, Optional<String> needs) {
        this.site = site;
        this.type = type;
        this.writer = writer;
        this.needs = needs;
    }

    @Override
    public StepType type() {
        return type;
    }

    @Override
    public Optional<String> needs() {
        return needs;
    }

    @Override
    public List<Invariant> invariants() {
        return List.of(VolumeWriter.INVARIANT);
    }

    @Override
    public void prepare(StepContext context) throws IOException, InterruptedException {
        node = writer.awaitClaim(context).required("node").asString();
        if (goesBack()) {
            copy = writer.copyToGoBackTo(context);
        }
    }

    @Override
    public void run(StepContext context) throws IOException, InterruptedException {
        acknowledged = perform(site.stepTerminal(context)).code() == 0;
    }

    @Override
    public void settle(StepContext context) throws IOException, InterruptedException {
        if (!acknowledged) {
            // A server that has just started needs a moment to reach the bucket.
            Retries.require(() -> {
                node = writer.awaitClaim(context).required("node").asString();
                Terminal.requireSuccess(perform(site.terminal(context)));
            });
        }
        if (goesBack()) {
            writer.wentBack();
        }
    }

    private boolean goesBack() {
        return type.equals(StepTypes.VOLUME_RESTORE) || type.equals(StepTypes.VOLUME_LOST);
    }

    private Command.Exit perform(Terminal terminal) throws IOException, InterruptedException {
        String other =
                writer.nodes().stream().filter(one -> !one.equals(node)).findFirst().orElseThrow();
        String restore = "volume restore --yes --copy=" + copy + " " + VolumeWriter.CLAIM;
        if (type.equals(StepTypes.VOLUME_BACKUP)) {
            return terminal.type("volume backup " + VolumeWriter.CLAIM);
        } else if (type.equals(StepTypes.VOLUME_MOVE)) {
            return terminal.type("volume move --yes --to=" + other + " " + VolumeWriter.CLAIM);
        } else if (type.equals(StepTypes.VOLUME_RESTORE)) {
            String target = terminal.context().planned().choose(List.of(node, other));
            return terminal.type(restore + " --to=" + target);
        }
        try (var _ = site.cluster().agents().get(node).stop("KILL")) {
            Retries.attempt(terminal.context(), Duration.ofSeconds(45), this::requireNodeLost);
            return terminal.type(restore + " --lost");
        }
    }

    private void requireNodeLost() throws IOException, InterruptedException {
        Retries.expect(
                writer.readListing().at("/items/0/data").asString("").equals("NODE_NOT_READY"),
                node + " is still ready");
    }
}
