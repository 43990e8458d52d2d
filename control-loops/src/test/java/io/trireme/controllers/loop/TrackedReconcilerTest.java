package io.trireme.controllers.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.trireme.api.status.ApiStatus;
import io.trireme.client.ApiClientException;
import io.trireme.client.queue.WorkProgress;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.Optional;

final class TrackedReconcilerTest {
    private long nanos;

    @ParameterizedTest
    @CsvSource({
        "403, pods is forbidden: User \"a\" cannot create resource, true",
        "500, failed calling webhook, true",
        "403, pods is forbidden: exceeded quota, false",
        "422, Pod is invalid, false",
        "409, the object has been modified, false"
    })
    void onlyFailuresOfTheControlPlaneStall(int code, String message, boolean stalls) {
        var progress = new WorkProgress(() -> nanos);
        var reconciler =
                new TrackedReconciler<String>(
                        _ -> {
                            throw new ApiClientException(
                                    new ApiStatus(code, "", message, Optional.empty()));
                        },
                        progress);

        assertThrows(ApiClientException.class, () -> reconciler.reconcile("web"));
        nanos += Duration.ofMinutes(2).toNanos();
        assertThrows(ApiClientException.class, () -> reconciler.reconcile("web"));

        assertEquals(stalls, progress.findStall().isPresent());
    }
}
