package io.trireme.chaostests.overload;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

/** A tenant opens lists and watches of large objects and does not read them. */
final class SlowReaders implements Load {
    private static final Duration STALL = Duration.ofSeconds(45);

    /** More than the socket buffers between a server and its client hold. */
    private static final int SECRETS = 60;

    private final AtomicInteger stalledLists = new AtomicInteger();
    private final AtomicInteger stalledWatches = new AtomicInteger();

    @Override
    public void start(Scenario scenario) throws IOException, InterruptedException {
        var tenant = scenario.createTenant("stalled");
        String secrets = Inputs.core("stalled", "secrets");
        String secret = Inputs.largeSecret();
        for (int i = 0; i < scenario.scaled(SECRETS); i++) {
            tenant.create(secrets, secret);
        }
        String watch = secrets + "?watch=true";
        scenario.repeat(
                "stalled lists", 30, Duration.ZERO, _ -> stall(tenant, secrets, stalledLists));
        scenario.repeat(
                "stalled watches", 60, Duration.ZERO, _ -> stall(tenant, watch, stalledWatches));
    }

    private static int stall(ApiCaller tenant, String path, AtomicInteger stalled)
            throws IOException, InterruptedException {
        var response = tenant.open(path);
        try (var _ = response.body()) {
            if (response.statusCode() == 200) {
                stalled.incrementAndGet();
                // The stall is the load itself; it waits for nothing.
                Thread.sleep(STALL);
            }
        }
        return response.statusCode();
    }

    @Override
    public void verify(Scenario scenario) {
        await("a list and a watch have stalled")
                .atMost(OverloadIT.LIMIT)
                .until(() -> stalledLists.get() > 0 && stalledWatches.get() > 0);
    }
}
