package io.trireme.store.ratis;

import io.trireme.store.ratis.rows.RocksRows;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Does a member's upkeep again and again, on a virtual thread of its own, until it is closed. What
 * a round throws is a fault of the member and ends the rounds: it would seem well, and its leases,
 * say, would last for ever.
 */
final class MaintenanceLoop implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MaintenanceLoop.class);

    /** What is done each time. */
    interface Task {
        void run() throws InterruptedException;
    }

    /** A round that returns the pause before the next one, or empty if it was the last. */
    interface PacedTask {
        Optional<Duration> run() throws InterruptedException;
    }

    private final String name;
    private final PacedTask round;
    private final Consumer<Throwable> onFault;
    private final CountDownLatch closed = new CountDownLatch(1);

    private MaintenanceLoop(String name, PacedTask round, Consumer<Throwable> onFault) {
        this.name = name;
        this.round = round;
        this.onFault = onFault;
    }

    /**
     * Begins, with a pause.
     *
     * @param name of the thread
     * @param pause before each round
     */
    static MaintenanceLoop start(String name, Duration pause, Task round, Consumer<Throwable> onFault) {
        return startPaced(
                name,
                pause,
                () -> {
                    round.run();
                    return Optional.of(pause);
                },
                onFault);
    }

    /** As {@link #start}, but only the first pause is fixed. */
    static MaintenanceLoop startPaced(
            String name, Duration firstPause, PacedTask round, Consumer<Throwable> onFault) {
        var rounds = new MaintenanceLoop(name, round, onFault);
        Thread.ofVirtual().name(name).start(() -> rounds.run(firstPause));
        return rounds;
    }

    private void run(Duration firstPause) {
        try {
            Optional<Duration> pause = Optional.of(firstPause);
            while (pause.isPresent()
                    && !closed.await(pause.get().toNanos(), TimeUnit.NANOSECONDS)) {
                pause = round.run();
            }
        } catch (InterruptedException | RocksRows.ClosedException e) {
            LOG.atDebug().addKeyValue("thread", name).setCause(e).log("the member stopped");
        } catch (RuntimeException | Error e) {
            onFault.accept(e);
        }
    }

    /** The round that is under way goes on to its end; nobody waits for it. */
    @Override
    public void close() {
        closed.countDown();
    }
}
