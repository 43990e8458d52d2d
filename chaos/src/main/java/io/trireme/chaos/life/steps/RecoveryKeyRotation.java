package io.trireme.chaos.life.steps;

import io.trireme.chaos.life.Step;
import io.trireme.chaos.life.StepContext;
import io.trireme.chaos.life.plan.StepType;
import io.trireme.chaos.life.plan.StepTypes;
import io.trireme.chaos.targets.Directories;

import java.io.IOException;
import java.security.SecureRandom;
import java.util.Base64;

/** A new recovery key. With 0.3.0, the administrator replaces the file and restarts the servers. */
final class RecoveryKeyRotation implements Step {
    private static final int KEY_BYTES = 32;

    private final Site site;
    private volatile boolean byHand;

    RecoveryKeyRotation(Site site) {
        this.site = site;
    }

    @Override
    public StepType type() {
        return StepTypes.ROTATE_RECOVERY_KEY;
    }

    @Override
    public void prepare(StepContext context) throws IOException, InterruptedException {
        site.keys().collect();
        byHand = !site.terminal(context).hasRecoveryCommands();
        new Operations(site, site.terminal(context)).repeatIfDefeated(words());
    }

    @Override
    public void run(StepContext context) throws IOException, InterruptedException {
        if (byHand) {
            var key = new byte[KEY_BYTES];
            new SecureRandom().nextBytes(key);
            Directories.write(
                    site.cluster().pki().resolve("recovery.key"),
                    Base64.getEncoder().encodeToString(key) + "\n");
        }
        Operations.ofStep(site, context).run(words());
    }

    private String words() {
        return byHand ? "restart --only servers" : "secrets rotate-recovery-key";
    }
}
