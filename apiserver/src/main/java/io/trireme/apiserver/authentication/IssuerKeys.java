package io.trireme.apiserver.authentication;

import com.nimbusds.jose.jwk.JWK;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * The signing keys of one issuer. At most one fetch runs at a time, on its own thread, and a failed
 * fetch leaves the known keys in use. Any thread may call.
 */
final class IssuerKeys implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(IssuerKeys.class);

    /** The longest time for which a key that the issuer has withdrawn is still accepted. */
    static final Duration REFRESH_INTERVAL = Duration.ofMinutes(5);

    static final Duration RETRY_INTERVAL = Duration.ofSeconds(10);

    /** The shortest time between two fetches, however many unknown keys tokens name. */
    private static final Duration FETCH_SPACING = Duration.ofMillis(500);

    private static final Duration WAIT_MAX = Duration.ofSeconds(5);

    private final Issuer issuer;
    private final IssuerClient client;
    private final LongSupplier nanoTime;
    private volatile Optional<List<JWK>> keys = Optional.empty();

    // Guarded by this.
    private Thread fetch;
    private long fetchedNanos;
    private String failure = "";
    private boolean closed;

    IssuerKeys(Issuer issuer, LongSupplier nanoTime) {
        this.issuer = issuer;
        this.client = new IssuerClient(issuer);
        this.nanoTime = nanoTime;
        this.fetchedNanos = nanoTime.getAsLong() - REFRESH_INTERVAL.toNanos();
    }

    IssuerClient client() {
        return client;
    }

    /** The keys of the last successful fetch; empty before the first. */
    Optional<List<JWK>> known() {
        return keys;
    }

    /** Fetches the keys and waits for them, unless the last attempt failed. */
    Optional<List<JWK>> refreshed() throws InterruptedException {
        Thread awaited = null;
        synchronized (this) {
            if (failure.isEmpty()) {
                startFetch();
                awaited = fetch;
            } else {
                refreshIfDue();
            }
        }
        if (awaited != null) {
            var _ = awaited.join(WAIT_MAX);
        }
        return keys;
    }

    /** Starts a fetch if the keys are old or a failed fetch is to be repeated. Does not wait. */
    synchronized void refreshIfDue() {
        if (age().compareTo(failure.isEmpty() ? REFRESH_INTERVAL : RETRY_INTERVAL) >= 0) {
            startFetch();
        }
    }

    private Duration age() {
        return Duration.ofNanos(nanoTime.getAsLong() - fetchedNanos);
    }

    private void startFetch() {
        if (fetch == null && !closed) {
            var delay = FETCH_SPACING.minus(age());
            fetch = Thread.ofVirtual().name("oidc-keys").start(() -> fetch(delay));
        }
    }

    private void fetch(Duration delay) {
        try {
            Thread.sleep(delay);
            keys = Optional.of(client.fetchKeys());
            finish("");
        } catch (IOException | RuntimeException e) {
            finish(e instanceof IOException ? e.getMessage() : e.toString());
        } catch (InterruptedException _) {
            // Closed: no further fetch starts.
        }
    }

    private void finish(String result) {
        String before;
        synchronized (this) {
            before = failure;
            failure = result;
            fetchedNanos = nanoTime.getAsLong();
            fetch = null;
        }
        if (!result.isEmpty() && !result.equals(before)) {
            LOG.atWarn()
                    .addKeyValue("issuer", issuer.url())
                    .addKeyValue("reason", result)
                    .log("cannot fetch the keys of a JWT issuer");
        } else if (result.isEmpty() && !before.isEmpty()) {
            LOG.atInfo()
                    .addKeyValue("issuer", issuer.url())
                    .log("fetched the keys of a JWT issuer");
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (fetch != null) {
            fetch.interrupt();
        }
    }
}
