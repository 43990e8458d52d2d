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
 * A periodic task of a member, which runs on its own thread until it is closed. An exception stops
 * the loop and is a fault of the member. Otherwise the member would appear healthy while, for
 * example, its leases never expire.
 */
final class MaintenanceLoop implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MaintenanceLoop.class);

    /** One iteration. */
    interface Task {
        void run() throws InterruptedException;
    }

    /** An iteration that returns the pause before the next one, or empty if it was the last. */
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
     * Starts the loop, which pauses first.
     *
     * @param name of the thread
     * @param pause before each iteration
     */
    static MaintenanceLoop start(
            String name, Duration pause, Task round, Consumer<Throwable> onFault) {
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
        // The end of a virtual thread's pause wakes three threads, and most tasks use the disk.
        Thread.ofPlatform().daemon().name(name).start(() -> rounds.run(firstPause));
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

    /** Stops the loop after the current iteration, without waiting for it. */
    @Override
    public void close() {
        closed.countDown();
    }
}
