package io.trireme.chaos.life.steps;

import io.trireme.chaos.life.Step;
import io.trireme.chaos.life.StepContext;
import io.trireme.chaos.life.plan.StepType;
import io.trireme.chaos.life.plan.StepTypes;

import java.io.IOException;

/** A new recovery key. */
record RecoveryKeyRotation(Site site) implements Step {
    private static final String WORDS = "secrets rotate-recovery-key";

    @Override
    public StepType type() {
        return StepTypes.ROTATE_RECOVERY_KEY;
    }

    @Override
    public void prepare(StepContext context) throws IOException, InterruptedException {
        site.keys().collect();
        new Operations(site, site.terminal(context)).repeatIfDefeated(WORDS);
    }

    @Override
    public void run(StepContext context) throws IOException, InterruptedException {
        Operations.ofStep(site, context).run(WORDS);
    }
}
