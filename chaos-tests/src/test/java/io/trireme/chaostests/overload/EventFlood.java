package io.trireme.chaostests.overload;

import java.io.IOException;
import java.time.Duration;

/** A tenant's controller reports the same failure as a new Event, up to 400 times a second. */
final class EventFlood implements Load {
    private static final String EVENT =
            """
            {"metadata":{"generateName":"flood-"},"type":"Warning","reason":"Failed",
             "involvedObject":{"kind":"Pod","namespace":"events","name":"web"},"message":"%s"}\
            """
                    .formatted("The request failed. ".repeat(40));

    private RepeatingClients writers;

    @Override
    public void start(Scenario scenario) throws IOException, InterruptedException {
        var tenant = scenario.createTenant("events");
        String events = Inputs.core("events", "events");
        writers =
                scenario.repeat(
                        "Events", 20, Duration.ofMillis(50), _ -> tenant.post(events, EVENT));
    }

    @Override
    public void verify(Scenario scenario) {
        Scenario.awaitStatus(writers, 201);
    }
}
