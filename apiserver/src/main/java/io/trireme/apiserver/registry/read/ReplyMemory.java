package io.trireme.apiserver.registry.read;

import com.codahale.metrics.MetricRegistry;

import io.trireme.apiserver.registry.cache.ByteBudget;
import io.trireme.apiserver.registry.object.ObjectView;
import io.trireme.apiserver.registry.object.StoredObject;

import java.time.Duration;
import java.util.List;

/**
 * The heap budgets that all responses of a server share for large objects and for conversions.
 * Responses with small objects need no reservation: they hold one buffer each.
 */
public final class ReplyMemory {
    private static final Duration WAIT_MAX = Duration.ofSeconds(30);
    private static final Duration STALL_MAX = Duration.ofSeconds(3);

    /** The trees, request and response of a conversion, as a multiple of the stored JSON. */
    private static final int CONVERSION_FACTOR = 8;

    private final ByteBudget sending;

    /** Separate, so that a slow webhook delays only other conversions. */
    private final ByteBudget converting;

    public ReplyMemory(long heapBytes, MetricRegistry metrics) {
        var cutOff = metrics.counter("trireme_slow_readers_cut_off_total");
        sending = new ByteBudget(heapBytes / 16, WAIT_MAX, STALL_MAX, cutOff::inc);
        converting = new ByteBudget(heapBytes / 16, WAIT_MAX);
    }

    ByteBudget.Reservation reserve(int bytes) throws InterruptedException {
        return sending.reserve(bytes);
    }

    /** A batch of objects in the form that a view serves. */
    List<StoredObject> convert(List<StoredObject> batch, ObjectView view)
            throws InterruptedException {
        long bytes = batch.stream().mapToLong(object -> object.body().sizeBytes()).sum();
        if (bytes <= ReplyBuffer.SMALL_BYTES_MAX) {
            return StoredObject.served(batch, view);
        }
        var reservation = converting.reserve(CONVERSION_FACTOR * bytes);
        try {
            return StoredObject.served(batch, view);
        } finally {
            reservation.close();
        }
    }
}
