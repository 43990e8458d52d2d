package io.trireme.store.ratis.rpc;

import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.IOUtils;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/**
 * The thread in which Ratis waits for a learner's election timeout. It has no use, since a learner
 * never stands, and one that becomes a voter gets a new one.
 *
 * <p>When an entry makes a learner a voter, Ratis 3.3 waits for the end of that thread and holds
 * the member's monitor meanwhile, which the thread takes each time that it wakes. If it wakes just
 * then, the member hangs for ever. So it is ended before.
 */
final class LearnerTimer {
    private LearnerTimer() {}

    /**
     * Returns when it has ended; does nothing on a voter.
     *
     * @throws IOException if it still runs after the limit
     */
    static void end(RaftServer.Division division, Duration limit) throws IOException {
        for (Thread timer : interrupt(division)) {
            try {
                if (!timer.join(limit)) {
                    throw new IOException(timer.getName() + " did not stop");
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw IOUtils.toInterruptedIOException("interrupted before members changed", e);
            }
        }
    }

    private static List<Thread> interrupt(RaftServer.Division division) {
        // Roles change under this monitor, and a voter needs its timer.
        synchronized (division) {
            List<Thread> timers = division.getInfo().isListener() ? find(division) : List.of();
            timers.forEach(Thread::interrupt);
            return timers;
        }
    }

    /** The thread that waits for a member's election timeout, if one runs. */
    static List<Thread> find(RaftServer.Division division) {
        ThreadGroup group = division.getThreadGroup();
        // With room for threads that start meanwhile, which would otherwise hide others.
        var threads = new Thread[2 * group.activeCount() + 16];
        return Arrays.stream(threads, 0, group.enumerate(threads))
                .filter(thread -> thread.getName().endsWith("-FollowerState"))
                .toList();
    }
}
