package io.trireme.store.ratis;

import io.trireme.common.loop.BackgroundLoop;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Notices that Ratis has stopped this member by itself. Ratis 3.3 does so when its log cannot be
 * flushed, and tells nobody: the process would live on and be of no use, and nobody would start it
 * again.
 */
final class RatisShutdownMonitor {
    private static final Duration ROUND = Duration.ofSeconds(1);

    /** One that the others removed is stopped first, and hears of it some moments later. */
    static final int ROUNDS = 10;

    private final BooleanSupplier stopped;

    /** In a row; the rounds' own. */
    private int rounds;

    private RatisShutdownMonitor(BooleanSupplier stopped) {
        this.stopped = stopped;
    }

    /**
     * Begins. To be closed before the member itself, which is a stop that was asked for.
     *
     * @param stopped whether Ratis runs this member no more; asked each second
     * @param onFault told once, when it has been so for {@value #ROUNDS} s
     */
    static BackgroundLoop watch(String self, BooleanSupplier stopped, Consumer<Throwable> onFault) {
        return watch(self, stopped, onFault, ROUND);
    }

    static BackgroundLoop watch(
            String self, BooleanSupplier stopped, Consumer<Throwable> onFault, Duration round) {
        return MemberLoops.start(
                "store-" + self + "-unasked-stop",
                round,
                new RatisShutdownMonitor(stopped)::look,
                onFault);
    }

    private void look() {
        rounds = stopped.getAsBoolean() ? rounds + 1 : 0;
        if (rounds == ROUNDS) {
            throw new UncheckedIOException(
                    "the raft log could not be written, see the member's log above",
                    new IOException("Ratis stopped the member"));
        }
    }
}
