package io.trireme.store.ratis;

import io.trireme.common.loop.BackgroundLoop;
import io.trireme.common.loop.Step;
import io.trireme.common.loop.Work;
import io.trireme.store.ratis.rows.RocksRows;

import java.time.Duration;
import java.util.function.Consumer;

/**
 * The periodic tasks of a member. An exception is a fault of the member, which would otherwise
 * appear healthy while, for example, its leases never expire.
 */
final class MemberLoops {
    private MemberLoops() {}

    /** Starts a loop that pauses before each iteration. */
    static BackgroundLoop start(
            String name, Duration pause, Work work, Consumer<Throwable> onFault) {
        Step step =
                () -> {
                    work.run();
                    return pause;
                };
        return startPaced(name, pause, step, onFault);
    }

    /** As {@link #start}, but only the first pause is fixed. */
    static BackgroundLoop startPaced(
            String name, Duration firstPause, Step step, Consumer<Throwable> onFault) {
        Consumer<Throwable> unlessStopped =
                failure -> {
                    if (!(failure instanceof InterruptedException
                            || failure instanceof RocksRows.ClosedException)) {
                        onFault.accept(failure);
                    }
                };
        return BackgroundLoop.critical(name, firstPause, step, unlessStopped).start();
    }
}
