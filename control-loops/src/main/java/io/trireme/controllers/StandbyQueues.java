package io.trireme.controllers;

import static java.util.Objects.requireNonNull;

import io.trireme.common.loop.BackgroundLoop;
import io.trireme.controllers.loop.ControlLoop;

import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Keeps the queues of a standby as small as the cluster. They collect what a new leader has to look
 * at, and nobody empties them: without this a standby would remember each pod that ever was.
 */
final class StandbyQueues implements AutoCloseable {
    private static final Duration PERIOD = Duration.ofHours(1);

    private final List<ControlLoop> loops;
    private final Runnable replay;
    private final BooleanSupplier standby;
    private final BackgroundLoop thread;

    /**
     * @param replay has the loops hear of every object again
     * @param standby whether no loop runs
     */
    StandbyQueues(List<ControlLoop> loops, Runnable replay, BooleanSupplier standby) {
        this.loops = List.copyOf(loops);
        this.replay = requireNonNull(replay, "replay");
        this.standby = requireNonNull(standby, "standby");
        this.thread = BackgroundLoop.restarting("standby-queues", this::run);
    }

    void start() {
        thread.start();
    }

    private void run() throws InterruptedException {
        while (true) {
            Thread.sleep(PERIOD);
            if (standby.getAsBoolean()) {
                refill();
            }
        }
    }

    /** Does no harm should a term begin meanwhile: its loops hear of every object all the same. */
    void refill() {
        loops.forEach(ControlLoop::forget);
        replay.run();
    }

    @Override
    public void close() {
        thread.stop();
    }
}
