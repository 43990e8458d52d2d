package io.trireme.deploy.life;

import io.trireme.chaos.life.Step;
import io.trireme.chaos.life.StepContext;
import io.trireme.chaos.life.plan.StepType;

import java.io.IOException;

/** A step made of functions. */
public record SimpleStep(StepType type, Phase preparation, Phase body, Phase settlement)
        implements Step {
    /** One phase of a step. */
    public interface Phase {
        void run(StepContext context) throws IOException, InterruptedException;
    }

    public SimpleStep(StepType type, Phase body) {
        this(type, _ -> {}, body, _ -> {});
    }

    @Override
    public void prepare(StepContext context) throws IOException, InterruptedException {
        preparation.run(context);
    }

    @Override
    public void run(StepContext context) throws IOException, InterruptedException {
        body.run(context);
    }

    @Override
    public void settle(StepContext context) throws IOException, InterruptedException {
        settlement.run(context);
    }
}
