package io.trireme.benchmarks.api;

import io.trireme.benchmarks.load.ClosedLoop;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** The calls of closed loads; client and connection have one number. */
public final class Calls {
    private static final int OK = 200;
    private static final int CREATED = 201;
    private static final String CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";

    private final HttpConnections connections;
    private final AtomicLong made = new AtomicLong();

    public Calls(HttpConnections connections) {
        this.connections = connections;
    }

    /** Reads one object. */
    public ClosedLoop.Call get(String path) {
        return (client, end) -> connections.get(client, path, status -> end.ended(status != OK));
    }

    /**
     * Creates one ConfigMap of 256 bytes of data with a deadline. Clients share connections.
     *
     * @param obeys whether a rejected call ends only when its {@code Retry-After} is over
     */
    public ClosedLoop.Call createWithin(Duration deadline, boolean obeys) {
        var body =
                new BodyTemplate(
                        """
                        {"apiVersion":"v1","kind":"ConfigMap",
                         "metadata":{"name":"made-%s"},"data":{"value":"%s"}}\
                        """
                                .formatted(BodyTemplate.NUMBER, "x".repeat(256)));
        return (client, end) ->
                connections.post(
                        client % connections.count(),
                        CONFIG_MAPS,
                        body.with(made.incrementAndGet()),
                        new Receiver() {
                            private int pauseSeconds;

                            @Override
                            public void retryAfter(int seconds) {
                                pauseSeconds = obeys ? seconds : 0;
                            }

                            @Override
                            public Optional<Duration> deadline() {
                                return Optional.of(deadline);
                            }

                            @Override
                            public void ended(int status) {
                                if (pauseSeconds == 0) {
                                    end.ended(status != CREATED);
                                } else {
                                    CompletableFuture.delayedExecutor(
                                                    pauseSeconds, TimeUnit.SECONDS)
                                            .execute(() -> end.ended(true));
                                }
                            }
                        });
    }
}
