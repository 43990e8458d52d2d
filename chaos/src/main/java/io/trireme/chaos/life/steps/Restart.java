package io.trireme.chaos.life.steps;

import io.trireme.chaos.life.Step;
import io.trireme.chaos.life.StepContext;
import io.trireme.chaos.life.plan.StepType;
import io.trireme.chaos.life.plan.StepTypes;

import java.io.IOException;
import java.util.List;

/** A rolling restart of all machines, or of one server. */
record Restart(Site site) implements Step {

    @Override
    public StepType type() {
        return StepTypes.RESTART;
    }

    @Override
    public void prepare(StepContext context) throws IOException, InterruptedException {
        new Operations(site, site.terminal(context)).repeatIfDefeated(words(context));
    }

    @Override
    public void run(StepContext context) throws IOException, InterruptedException {
        Operations.ofStep(site, context).run(words(context));
    }

    private String words(StepContext context) {
        String only = context.planned().choose(site.cluster().servers()).name();
        return context.planned().choose(List.of("restart", "restart --only servers " + only));
    }
}
