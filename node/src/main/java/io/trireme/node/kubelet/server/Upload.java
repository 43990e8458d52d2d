package io.trireme.node.kubelet.server;

import io.trireme.apiserver.UpgradedConnection;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;

/** The thread that carries a stream's bytes from the client to the runtime. */
final class Upload {
    private static final Logger LOG = LoggerFactory.getLogger(Upload.class);

    /** How long one side has to finish after the other one has. */
    private static final Duration GRACE = Duration.ofSeconds(10);

    /** The copy loop; returns when the client has ended its side. */
    @FunctionalInterface
    interface Copy {
        void run() throws IOException;
    }

    private final Thread thread;

    private Upload(Thread thread) {
        this.thread = thread;
    }

    /** Also closes the runtime's side when the client is gone or the server stops. */
    static Upload start(UpgradedConnection client, RuntimeConnection runtime, Copy copy) {
        var upload =
                new Upload(
                        Thread.ofVirtual()
                                .name("kubelet-stream-upload")
                                .start(() -> run(runtime, copy)));
        client.onClose(() -> {
            // The last bytes of a client that has left still belong to the container.
            if (client.isClientGone()) {
                upload.awaitEnd();
            }
            runtime.close();
        });
        return upload;
    }

    private static void run(RuntimeConnection runtime, Copy copy) {
        try {
            copy.run();
            runtime.shutdownOutput();
        } catch (IOException e) {
            LOG.atDebug().addKeyValue("reason", e.getMessage()).log("stream from the client ended");
            runtime.close();
        }
    }

    /**
     * Waits a bounded time for the client to end its side. Closing a socket while its peer still
     * sends would reset it, and the peer could lose what it has not read yet.
     */
    void awaitEnd() {
        try {
            var _ = thread.join(GRACE);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
