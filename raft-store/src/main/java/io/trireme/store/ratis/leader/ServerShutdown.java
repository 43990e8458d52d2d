package io.trireme.store.ratis.leader;

import io.trireme.store.ratis.reflect.PrivateMember;

import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * The close of a Ratis server. Ratis 3.3 waits until its apply thread has reached the commit index.
 * If that thread fails meanwhile, it spins and the close never returns.
 */
public final class ServerShutdown {
    private static final Logger LOG = LoggerFactory.getLogger(ServerShutdown.class);
    private static final long POLL_MILLIS = 100;

    private ServerShutdown() {}

    public static void close(OwnDivision own) throws IOException {
        var closed = new CountDownLatch(1);
        Thread.ofPlatform().daemon().name("store-shutdown").start(() -> watch(own, closed));
        try {
            own.server().close();
        } finally {
            closed.countDown();
        }
    }

    private static void watch(OwnDivision own, CountDownLatch closed) {
        try {
            while (!closed.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
                stopApplyingIfFailed(own.get());
            }
        } catch (IOException e) {
            LOG.debug("the member is in no group, so it has no apply thread", e);
        } catch (InterruptedException | RuntimeException e) {
            LOG.warn("cannot watch the apply thread during the shutdown", e);
        }
    }

    @SuppressWarnings("unchecked")
    private static void stopApplyingIfFailed(RaftServer.Division division) {
        Object updater =
                ((Supplier<?>)
                                PrivateMember.UPDATER_SUPPLIER.get(
                                        PrivateMember.SERVER_STATE.get(division)))
                        .get();
        if (PrivateMember.UPDATER_STATE.get(updater).toString().equals("EXCEPTION")) {
            ((AtomicReference<Long>) PrivateMember.STOP_INDEX.get(updater)).set(Long.MIN_VALUE);
        }
    }
}
