package io.trireme.apiserver.registry.write;

import io.trireme.common.loop.Work;

import java.util.List;

/** What must be done, one after the other, before a server can serve. */
public record FirstSteps(List<Work> steps) implements Work {
    public FirstSteps {
        steps = List.copyOf(steps);
    }

    @Override
    public void run() throws InterruptedException {
        for (var step : steps) {
            step.run();
        }
    }
}
