package io.trireme.client.informer;

import static java.util.Objects.requireNonNull;

import com.codahale.metrics.Counter;
import com.codahale.metrics.MetricRegistry;

import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.metrics.MetricName;
import io.trireme.common.loop.Backoff;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * What a reflector does about failures: it says so, and rests. Rests are of 0.8 s, doubling to 30
 * s, each lengthened by a random part so that clients spread. They begin anew only once a watch has
 * brought something: a full state that was read and lost at once is no progress, and dear. Of one
 * thread.
 */
final class ReflectorBackoff {
    private static final Logger log = LoggerFactory.getLogger(ReflectorBackoff.class);
    private static final Duration PAUSE_MIN = Duration.ofMillis(800);
    private static final Duration PAUSE_MAX = Duration.ofSeconds(30);

    /** How it passes the time. */
    @FunctionalInterface
    interface Sleep {
        void sleep(Duration pause) throws InterruptedException;
    }

    private final String resource;
    private final RandomGenerator random;
    private final Sleep sleep;
    private final Counter watchFailures;
    private final Backoff steps = new Backoff(PAUSE_MIN, PAUSE_MAX);

    /** In a row; one alone is what a server that stops leaves behind. */
    private int failures;

    /** Whether one of them was an expired version. */
    private boolean expired;

    ReflectorBackoff(String resource, RandomGenerator random, MetricRegistry metrics) {
        this(resource, random, metrics, Thread::sleep);
    }

    ReflectorBackoff(String resource, RandomGenerator random, MetricRegistry metrics, Sleep sleep) {
        this.resource = requireNonNull(resource, "resource");
        this.random = requireNonNull(random, "random");
        this.sleep = requireNonNull(sleep, "sleep");
        this.watchFailures =
                metrics.counter(MetricName.of("reflector_watch_failures_total", "name", resource));
    }

    /** Rests after a list or watch that failed. */
    void failed(RuntimeException failure) throws InterruptedException {
        watchFailures.inc();
        failures++;
        Duration pause = pauseAfter(failure);
        boolean understood =
                failure instanceof ApiClientException || failure instanceof ApiUnreachableException;
        log.atLevel(understood && failures == 1 ? Level.INFO : Level.WARN)
                .addKeyValue("resource", resource)
                .addKeyValue("reason", failure.getMessage())
                .addKeyValue("pause", pause)
                .setCause(understood ? null : failure)
                .log("list or watch failed, will retry");
        sleep.sleep(pause);
    }

    private Duration pauseAfter(RuntimeException failure) {
        if (isExpired(failure) && !expired) {
            // No trouble of the server's: only spread the clients that lost the same version.
            expired = true;
            return randomBelow(PAUSE_MIN);
        }
        return next();
    }

    /** Whether the server no longer knows the version that it was asked for. */
    static boolean isExpired(RuntimeException failure) {
        return failure instanceof ApiClientException refusal && refusal.isExpired();
    }

    /** Rests after a watch that ended before it was of any use. */
    void rest() throws InterruptedException {
        sleep.sleep(next());
    }

    /** Between one and two times the present step, and at most the maximum. */
    private Duration next() {
        var step = steps.next();
        var jittered = step.plus(randomBelow(step));
        return jittered.compareTo(PAUSE_MAX) < 0 ? jittered : PAUSE_MAX;
    }

    Duration randomBelow(Duration limit) {
        return Duration.ofNanos((long) (limit.toNanos() * random.nextDouble()));
    }

    /** A watch was of use: the next failure is the first again. */
    void reset() {
        failures = 0;
        expired = false;
        steps.reset();
    }
}
