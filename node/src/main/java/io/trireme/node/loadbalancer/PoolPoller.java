package io.trireme.node.loadbalancer;

import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.common.loop.Wakeup;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;

/**
 * The servers' pool. It is polled once a Service has an address, and kept while no server responds.
 */
final class PoolPoller {
    private static final Logger log = LoggerFactory.getLogger(PoolPoller.class);
    private static final Duration INTERVAL = Duration.ofSeconds(30);
    private static final Duration FIRST_RETRY = Duration.ofSeconds(1);

    @FunctionalInterface
    interface Source {
        AnnouncedPool fetch() throws IOException, InterruptedException;
    }

    private final Source source;
    private final Wakeup user;
    private final CountDownLatch needed = new CountDownLatch(1);
    private volatile Optional<AnnouncedPool> pool = Optional.empty();

    PoolPoller(Source source, Wakeup user) {
        this.source = source;
        this.user = user;
    }

    /** Empty until the first response, which the first call asks for. */
    Optional<AnnouncedPool> find() {
        needed.countDown();
        return pool;
    }

    void run() throws InterruptedException {
        needed.await();
        boolean failing = false;
        while (true) {
            try {
                pool = Optional.of(source.fetch());
                user.signal();
                failing = false;
            } catch (IOException | ApiClientException | ApiUnreachableException e) {
                if (!failing) {
                    log.atWarn()
                            .addKeyValue("reason", e.getMessage())
                            .log("cannot read the load balancer pool; retrying");
                }
                failing = true;
            }
            Thread.sleep(pool.isPresent() ? INTERVAL : FIRST_RETRY);
        }
    }
}
