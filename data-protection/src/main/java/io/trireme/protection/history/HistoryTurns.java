package io.trireme.protection.history;

import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.registry.cache.ByteBudget;

import java.time.Duration;

/**
 * The limit on concurrent reads of the archive, each of which decompresses much of it. A read that
 * has waited too long for its client loses its turn when another needs it.
 */
final class HistoryTurns {
    private static final int READS_MAX = 2;

    private final ByteBudget turns;

    HistoryTurns() {
        this(Duration.ofSeconds(10), Duration.ofSeconds(5));
    }

    /**
     * @param stallMax for all writes of one turn together
     */
    HistoryTurns(Duration waitMax, Duration stallMax) {
        turns = new ByteBudget(READS_MAX, waitMax, stallMax, () -> {});
    }

    /**
     * @throws ApiStatusException 429 if no turn becomes free in time
     */
    ByteBudget.Reservation take() throws InterruptedException {
        try {
            return turns.reserve(1);
        } catch (ApiStatusException _) {
            throw new ApiStatusException(
                    ApiStatus.tooManyRequests(
                            "too many reads of the history are running; try again later"));
        }
    }
}
