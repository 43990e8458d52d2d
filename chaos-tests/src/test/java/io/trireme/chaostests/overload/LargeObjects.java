package io.trireme.chaostests.overload;

import java.io.IOException;
import java.time.Duration;

/** A tenant keeps writing Secrets of 500 KiB and lists all of them. */
final class LargeObjects implements Load {
    private RepeatingClients writers;
    private RepeatingClients readers;

    @Override
    public void start(Scenario scenario) throws IOException, InterruptedException {
        var tenant = scenario.createTenant("releases");
        String secrets = Inputs.core("releases", "secrets");
        String secret = Inputs.largeSecret();
        // At most four a second: a default run stores about half of a server's heap.
        writers =
                scenario.repeat(
                        "large writes",
                        4,
                        Duration.ofSeconds(1),
                        _ -> tenant.post(secrets, secret));
        readers =
                scenario.repeat("large lists", 4, Duration.ofSeconds(5), _ -> tenant.get(secrets));
    }

    @Override
    public void verify(Scenario scenario) {
        Scenario.awaitStatus(writers, 201);
        Scenario.awaitStatus(readers, 200);
    }
}
