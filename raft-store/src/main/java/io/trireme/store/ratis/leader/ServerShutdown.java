package io.trireme.store.ratis.leader;

import io.trireme.store.ratis.reflect.PrivateMember;

import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * The close of a Ratis server. Ratis 3.3 waits until its apply thread has reached the commit index,
 * and without end if that thread fails meanwhile. So after a second the thread is made to apply no
 * more. The log keeps the rest for the next start.
 */
public final class ServerShutdown {
    private static final Logger LOG = LoggerFactory.getLogger(ServerShutdown.class);

    private ServerShutdown() {}

    public static void close(OwnDivision own) throws IOException {
        try {
            AtomicReference<Long> stopIndex = stopIndex(own.get());
            CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, Runnable::run)
                    .execute(() -> stopIndex.set(Long.MIN_VALUE));
        } catch (IOException e) {
            LOG.debug("the member is in no group, so it has no apply thread", e);
        } finally {
            own.server().close();
        }
    }

    @SuppressWarnings("unchecked")
    private static AtomicReference<Long> stopIndex(RaftServer.Division division) {
        Object updater =
                ((Supplier<?>)
                                PrivateMember.UPDATER_SUPPLIER.get(
                                        PrivateMember.SERVER_STATE.get(division)))
                        .get();
        return (AtomicReference<Long>) PrivateMember.STOP_INDEX.get(updater);
    }
}
