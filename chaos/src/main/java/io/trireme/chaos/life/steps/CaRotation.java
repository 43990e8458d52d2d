package io.trireme.chaos.life.steps;

import io.trireme.chaos.life.Step;
import io.trireme.chaos.life.StepContext;
import io.trireme.chaos.life.plan.StepType;
import io.trireme.chaos.life.plan.StepTypes;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;

/**
 * One half of a CA rotation. Each first runs the other half if the cluster needs that.
 *
 * @param begun when the open rotation was typed; both halves share it
 */
record CaRotation(Site site, StepType type, AtomicReference<Duration> begun) implements Step {
    private static final String BEGIN = "certificates rotate-ca";
    private static final String FINISH = BEGIN + " finish";

    @Override
    public void prepare(StepContext context) throws IOException, InterruptedException {
        var operations = new Operations(site, site.terminal(context));
        if (isOpen() && !finishes()) {
            operations.complete(FINISH);
            context.revokeCredentials(begun.get());
        }
        if (!isOpen()) {
            begun.set(context.now());
            if (finishes()) {
                operations.complete(BEGIN);
            }
        }
    }

    @Override
    public void run(StepContext context) throws IOException, InterruptedException {
        Operations.ofStep(site, context).run(finishes() ? FINISH : BEGIN);
    }

    @Override
    public void settle(StepContext context) throws IOException, InterruptedException {
        if (isOpen() == finishes()) {
            // The faults have defeated the command, so it must work without them.
            new Operations(site, site.terminal(context)).complete(finishes() ? FINISH : BEGIN);
        }
        if (finishes()) {
            context.revokeCredentials(begun.get());
        }
    }

    private boolean finishes() {
        return type.equals(StepTypes.ROTATE_CA_FINISH);
    }

    private boolean isOpen() throws IOException {
        return Files.readAllLines(site.cluster().pki().resolve("ca.crt")).stream()
                        .filter(line -> line.contains("BEGIN CERTIFICATE"))
                        .count()
                > 1;
    }
}
