package io.trireme.chaostests.clients;

import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kubernetes.client.openapi.ApiException;

import org.awaitility.core.ThrowingRunnable;

import java.time.Duration;

/** The equivalent of client-go's {@code RetryOnConflict} for both Java clients. */
final class Conflicts {
    private Conflicts() {}

    /** Repeats a read-modify-write after a 409, for up to a minute. */
    static void retry(ThrowingRunnable readModifyWrite) {
        await("a write without a conflict")
                .pollDelay(Duration.ZERO)
                .atMost(Duration.ofMinutes(1))
                .ignoreExceptionsMatching(Conflicts::isConflict)
                .untilAsserted(readModifyWrite);
    }

    private static boolean isConflict(Throwable e) {
        return (e instanceof KubernetesClientException fabric8 && fabric8.getCode() == 409)
                || (e instanceof ApiException official && official.getCode() == 409);
    }
}
