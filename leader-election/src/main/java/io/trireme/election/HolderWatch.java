package io.trireme.election;

import static java.util.Objects.requireNonNull;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;

/**
 * Asks what is known of the other candidates, and waits for the present holder to exit, go silent
 * or turn unhealthy. Should that fail, nothing is known. Used by the elector's thread only.
 */
final class HolderWatch implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(HolderWatch.class);

    private final Rivals rivals;
    private final Notices notices;
    private String followed = "";
    private List<Thread> threads = List.of();

    HolderWatch(Rivals rivals, Notices notices) {
        this.rivals = requireNonNull(rivals, "rivals");
        this.notices = requireNonNull(notices, "notices");
    }

    /**
     * @param identity of the holder, with its term's suffix; empty for none
     */
    void follow(String identity) {
        if (identity.equals(followed)) {
            return;
        }
        close();
        followed = identity;
        if (!identity.isEmpty()) {
            threads =
                    List.of(
                            start("holder-", identity, this::reportEnd),
                            start("holder-silence-", identity, this::reportSilences),
                            start("holder-health-", identity, this::reportUnhealthy));
        }
    }

    /**
     * How long to leave a free lease to others.
     *
     * @param lastHolder the identity of who held it last; empty for nobody
     */
    Duration holdBack(String lastHolder) {
        try {
            return rivals.holdBack(Leadership.holderName(lastHolder));
        } catch (RuntimeException e) {
            log.atDebug()
                    .setCause(e)
                    .log("cannot determine the preferred candidates; acquiring without delay");
            return Duration.ZERO;
        }
    }

    private void reportEnd(String identity) throws InterruptedException {
        rivals.awaitEnd(Leadership.holderName(identity));
        notices.ended(identity);
    }

    private void reportSilences(String identity) throws InterruptedException {
        while (!Thread.interrupted()) {
            rivals.awaitSilence(Leadership.holderName(identity));
            notices.silent(identity);
        }
    }

    private void reportUnhealthy(String identity) throws InterruptedException {
        while (!Thread.interrupted()) {
            rivals.awaitUnhealthy(Leadership.holderName(identity));
            notices.unhealthy(identity);
        }
    }

    private interface Reporter {
        void run(String identity) throws InterruptedException;
    }

    private static Thread start(String prefix, String identity, Reporter reporter) {
        return Thread.ofVirtual().name(prefix + identity).start(() -> run(identity, reporter));
    }

    private static void run(String identity, Reporter reporter) {
        try {
            reporter.run(identity);
        } catch (InterruptedException _) {
            // Another holds the lease, or nobody.
        } catch (RuntimeException e) {
            log.atWarn()
                    .addKeyValue("holder", identity)
                    .setCause(e)
                    .log("cannot watch the lease holder; waiting for its lease to expire");
        }
    }

    @Override
    public void close() {
        threads.forEach(Thread::interrupt);
        threads = List.of();
        followed = "";
    }
}
