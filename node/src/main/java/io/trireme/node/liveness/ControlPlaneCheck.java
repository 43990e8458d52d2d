package io.trireme.node.liveness;

import io.fabric8.kubernetes.api.model.Node;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.node.NodeContext;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The second opinion of a node with a single peer. The read is linearizable, so a server on this
 * machine responds only if it has a quorum.
 */
final class ControlPlaneCheck {
    private static final Logger log = LoggerFactory.getLogger(ControlPlaneCheck.class);
    private static final Duration RETRY = Duration.ofSeconds(1);

    private final NodeContext context;
    private final Semaphore requests = new Semaphore(0);
    private final AtomicBoolean succeeded = new AtomicBoolean();

    ControlPlaneCheck(NodeContext context) {
        this.context = context;
    }

    void request() {
        requests.drainPermits();
        requests.release();
    }

    /** Whether a read has succeeded since the last call. */
    boolean takeSuccess() {
        return succeeded.getAndSet(false);
    }

    void run() throws InterruptedException {
        while (true) {
            requests.acquire();
            try {
                var _ = context.client().resource(Node.class).find("", context.nodeName());
                succeeded.set(true);
            } catch (ApiClientException | ApiUnreachableException e) {
                log.atDebug()
                        .addKeyValue("reason", e.getMessage())
                        .log("control plane check failed");
                Thread.sleep(RETRY);
            }
        }
    }
}
