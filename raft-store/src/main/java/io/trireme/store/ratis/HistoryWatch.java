package io.trireme.store.ratis;

import io.trireme.common.loop.BackgroundLoop;
import io.trireme.store.StoreException;
import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.files.DataFolder;
import io.trireme.store.ratis.history.AppliedMark;
import io.trireme.store.ratis.history.HistoryGuard;
import io.trireme.store.ratis.transport.PeerClient;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * The loop that advances a member's {@link AppliedMark} and compares its history with its peers'.
 */
final class HistoryWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryWatch.class);
    private static final Duration PAUSE = Duration.ofSeconds(1);

    /** While no peer is known to differ, only so many rounds have one comparison. */
    private static final int ROUNDS_PER_COMPARISON = 3;

    private final DataFolder folder;
    private final RaftMember member;
    private final OwnRows rows;
    private final HistoryGuard guard;

    /**
     * Not the member's client, because a call that times out closes its pool's idle connections.
     */
    private final PeerClient client;

    private final BackgroundLoop loop;
    private long rounds;

    /** Guards the file and the fields below, so that nothing is written after {@link #close}. */
    private final ReentrantLock marking = new ReentrantLock();

    private Optional<AppliedMark> marked = Optional.empty();
    private boolean closed;

    HistoryWatch(
            MemberStart start,
            RaftMember member,
            OwnRows rows,
            HistoryGuard guard,
            Consumer<Throwable> onFault) {
        StoreConfig config = start.config();
        this.folder = start.folder();
        this.member = member;
        this.rows = rows;
        this.guard = guard;
        this.client = new PeerClient(member.rpc().tls(), config);
        this.loop =
                MemberLoops.start(
                        "store-" + config.self() + "-history", PAUSE, this::round, onFault);
    }

    private void round() throws InterruptedException {
        mark();
        try {
            if (++rounds % ROUNDS_PER_COMPARISON == 0 || !guard.differing().symptoms().isEmpty()) {
                guard.check(client, member.status().peers());
            }
        } catch (StoreException.Unavailable e) {
            LOG.debug("the member has stopped", e);
        }
    }

    private void mark() {
        marking.lock();
        try {
            if (!closed && member.members().all().size() > 1) {
                Optional<AppliedMark> now = rows.read(AppliedMark::of);
                if (now.isPresent() && !now.equals(marked)) {
                    marked = now;
                    now.get().write(folder);
                }
                guard.recent().record(folder, member.status().peers());
            }
        } catch (StoreException.Unavailable e) {
            LOG.debug("the member has stopped", e);
        } catch (IOException e) {
            LOG.atWarn()
                    .addKeyValue("reason", e)
                    .log("cannot record the applied index or the members");
        } finally {
            marking.unlock();
        }
    }

    @Override
    public void close() {
        loop.close();
        client.close();
        marking.lock();
        try {
            mark();
            closed = true;
        } finally {
            marking.unlock();
        }
    }
}
