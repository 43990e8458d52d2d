package io.trireme.chaos.life.run;

import io.trireme.chaos.life.LifeCluster;

import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** The clients of one round. Each calls one server at intervals, and reconnects after a failure. */
final class Clients implements AutoCloseable {
    private static final Duration RECONNECT_PAUSE = Duration.ofSeconds(1);

    private final LifeCluster cluster;
    private final Journal journal;
    private final ExecutorService threads =
            Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("life-client").factory());
    private final CountDownLatch closed = new CountDownLatch(1);

    interface Request {
        void send(Connection server) throws IOException, InterruptedException;
    }

    Clients(LifeCluster cluster, Journal journal) {
        this.cluster = cluster;
        this.journal = journal;
    }

    /** Starts a client for each server. Together they send about one request in each interval. */
    void start(Duration interval, Request request) throws IOException {
        Set<String> servers = cluster.endpoints().servers().keySet();
        for (String server : servers) {
            var _ =
                    threads.submit(() ->
                            journal.attempt(
                                    "the client of " + server,
                                    () ->
                                            repeat(
                                                    server,
                                                    interval.multipliedBy(servers.size()),
                                                    request)));
        }
    }

    private void repeat(String server, Duration pause, Request request)
            throws InterruptedException {
        do {
            try (var connection = Connection.to(cluster.endpoints(), server)) {
                do {
                    request.send(connection);
                } while (isOpenAfter(pause));
            } catch (IOException _) {
                // Faults make requests fail, and operations change addresses and credentials.
            }
        } while (isOpenAfter(RECONNECT_PAUSE));
    }

    private boolean isOpenAfter(Duration pause) throws InterruptedException {
        return !closed.await(pause.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Waits for the requests that are in flight. */
    @Override
    public void close() {
        closed.countDown();
        threads.close();
    }
}
