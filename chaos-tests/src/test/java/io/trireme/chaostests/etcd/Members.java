package io.trireme.chaostests.etcd;

import io.grpc.StatusRuntimeException;
import io.netty.handler.ssl.SslContext;

import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/** The members of a store, any of which may not answer just now. */
final class Members {
    static final Duration CONNECT_LIMIT = Duration.ofSeconds(2);
    static final int PAUSE_AFTER_FAILURE_MILLIS = 100;

    private final EtcdAccess access;
    private final SslContext tls;
    private final List<String> names;

    Members(EtcdAccess access) {
        this.access = access;
        this.tls = access.tls();
        this.names = List.copyOf(access.doors().keySet());
    }

    /** Makes a connection to the n-th of them, counted round and round; it is not there yet. */
    EtcdConnection connect(int number) {
        String name = names.get(number % names.size());
        return EtcdConnection.open(name, access.doors().get(name), tls);
    }

    EtcdConnection connectToAny(RandomGenerator random) {
        return connect(random.nextInt(names.size()));
    }

    /**
     * Asks one after the other until one answers.
     *
     * @throws AssertionError if none does in time
     */
    <T> T ask(Function<EtcdConnection, T> question, Duration limit) throws InterruptedException {
        long deadline = System.nanoTime() + limit.toNanos();
        for (int attempt = 0; ; attempt++) {
            try (var connection = connect(attempt)) {
                if (connection.awaitReady(CONNECT_LIMIT)) {
                    return question.apply(connection);
                }
            } catch (StatusRuntimeException e) {
                if (System.nanoTime() > deadline) {
                    throw new AssertionError("no member answers after " + limit, e);
                }
            }
            if (System.nanoTime() > deadline) {
                throw new AssertionError("no member is reached after " + limit);
            }
            Thread.sleep(Duration.ofMillis(PAUSE_AFTER_FAILURE_MILLIS));
        }
    }
}
