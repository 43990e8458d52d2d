package io.trireme.chaos.life.steps;

import io.trireme.chaos.life.Step;
import io.trireme.chaos.life.StepContext;
import io.trireme.chaos.life.plan.StepType;
import io.trireme.chaos.life.plan.StepTypes;

import java.io.IOException;
import java.time.Duration;

/** A renewal of one server's certificates and the administrator's. */
record CertificateRenewal(Site site) implements Step {

    @Override
    public StepType type() {
        return StepTypes.RENEW_CERTIFICATES;
    }

    @Override
    public void run(StepContext context) throws IOException, InterruptedException {
        Retries.attempt(
                context,
                Duration.ofSeconds(20),
                () ->
                        Terminal.requireSuccess(
                                site.stepTerminal(context)
                                        .typeOn(site.target(context), "certificates renew")));
    }
}
