package io.trireme.node.agent;

import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.common.loop.Backoff;
import io.trireme.node.task.Deadline;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;

/** A retry loop for calls that fail while the control plane is unreachable or not ready. */
final class Retries {
    private static final Logger log = LoggerFactory.getLogger(Retries.class);

    /** A call that throws IOException, or an exception of the API client, when it fails. */
    @FunctionalInterface
    interface Call<T> {
        T run() throws IOException, InterruptedException;
    }

    private Retries() {}

    /**
     * @param action completes "cannot …"
     * @throws IOException with the last failure, at the deadline
     * @throws ApiClientException at once, if the server rejects the call for good
     */
    static <T> T until(Deadline deadline, String action, Call<T> call)
            throws IOException, InterruptedException {
        var backoff = new Backoff(Duration.ofMillis(200), Duration.ofSeconds(5));
        String logged = "";
        while (true) {
            try {
                return call.run();
            } catch (IOException | ApiUnreachableException | ApiClientException e) {
                if (e instanceof ApiClientException rejected
                        && rejected.code() < 500
                        && !rejected.isTooManyRequests()) {
                    throw rejected;
                }
                String reason = String.valueOf(e.getMessage());
                if (deadline.passed()) {
                    throw new IOException("cannot " + action + ": " + reason, e);
                }
                if (!reason.equals(logged)) {
                    logged = reason;
                    log.atWarn()
                            .addKeyValue("action", action)
                            .addKeyValue("reason", reason)
                            .log("call failed, retrying");
                }
                deadline.sleep(backoff.next());
            }
        }
    }
}
