package io.trireme.apiserver.chain;

import io.trireme.serving.http.RequestHandler.Target;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/**
 * The watches and other long-running requests of nodes and their pods, which are aborted when the
 * node is revoked. One virtual thread, started by the first request, checks them after each change.
 */
final class NodeStreams implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(NodeStreams.class);

    /** The pause after a check as a multiple of its duration, which bounds its share of a core. */
    private static final int PAUSE_FACTOR = 30;

    private static final Duration PAUSE_MAX = Duration.ofSeconds(1);

    private final NodeRevocation revocation;
    private final Map<Target, NodeCredential> open = new ConcurrentHashMap<>();
    private final Semaphore changes = new Semaphore(0);
    private final Thread thread = Thread.ofVirtual().name("node-streams").unstarted(this::run);

    // Guarded by this.
    private boolean mayStart = true;

    NodeStreams(NodeRevocation revocation) {
        this.revocation = revocation;
    }

    /** Follows a request until {@link #remove}. */
    void add(Target client, NodeCredential credential) {
        open.put(client, credential);
        start();
        // A revocation since the authentication may have been handled without this request.
        revocation.check(credential);
    }

    void remove(Target client) {
        open.remove(client);
    }

    private synchronized void start() {
        if (mayStart) {
            mayStart = false;
            thread.start();
        }
    }

    private void run() {
        try (var _ = revocation.onChange(changes::release)) {
            while (true) {
                long start = System.nanoTime();
                abortRevoked();
                long pause = (System.nanoTime() - start) * PAUSE_FACTOR;
                Thread.sleep(Duration.ofNanos(Math.min(pause, PAUSE_MAX.toNanos())));
                changes.acquire();
                changes.drainPermits();
            }
        } catch (InterruptedException _) {
            // The server is stopping.
        } catch (Exception e) {
            log.atError().setCause(e).log("stopped following the revocation of nodes");
        }
    }

    private void abortRevoked() {
        var revoked = new HashMap<NodeCredential, Boolean>();
        open.forEach((client, caller) -> {
            if (revoked.computeIfAbsent(caller, this::isRejected)) {
                open.remove(client);
                client.abort();
            }
        });
    }

    /** A node that cannot be checked has to repeat its request. */
    private boolean isRejected(NodeCredential caller) {
        try {
            revocation.check(caller);
            return false;
        } catch (RuntimeException e) {
            log.atInfo()
                    .addKeyValue("node", caller.node())
                    .addKeyValue("reason", e.getMessage())
                    .log("aborting a node's long-running requests");
            return true;
        }
    }

    @Override
    public synchronized void close() {
        mayStart = false;
        thread.interrupt();
    }
}
