package io.trireme.chaostests.overload;

import java.io.IOException;
import java.time.Duration;

/**
 * Fail-open webhooks delay every write of a Lease or pod by four seconds, and a fail-closed one
 * holds 260 writes of a tenant.
 */
final class SilentWebhooks implements Load {
    private RepeatingClients writers;

    @Override
    public void start(Scenario scenario) throws IOException, InterruptedException {
        var tenant = scenario.createTenant("hooked");
        var webhook = scenario.webhook();
        webhook.blockConfigMaps(scenario.admin(), "hooked");
        webhook.delayLeasesAndPods(scenario.admin(), "mutating", Duration.ofSeconds(1));
        webhook.delayLeasesAndPods(scenario.admin(), "validating", Duration.ofSeconds(3));
        String maps = Inputs.core("hooked", "configmaps");
        String map = Inputs.smallConfigMap();
        writers = scenario.repeat("held writes", 260, Duration.ZERO, _ -> tenant.post(maps, map));
    }

    @Override
    public void verify(Scenario scenario) {
        Scenario.awaitStatus(writers, 500);
    }
}
