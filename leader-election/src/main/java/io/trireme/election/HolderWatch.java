package io.trireme.election;

import static java.util.Objects.requireNonNull;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Asks what is known of the other candidates, and waits for the end of whoever holds the lease now.
 * Should that fail, nothing is known. Used by the elector's thread only.
 */
final class HolderWatch implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(HolderWatch.class);

    private final Rivals rivals;
    private final Consumer<String> ended;
    private String followed = "";
    private Optional<Thread> thread = Optional.empty();

    /**
     * @param ended told of the identity whose process has ended, on another thread
     */
    HolderWatch(Rivals rivals, Consumer<String> ended) {
        this.rivals = requireNonNull(rivals, "rivals");
        this.ended = requireNonNull(ended, "ended");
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
            thread =
                    Optional.of(
                            Thread.ofVirtual()
                                    .name("holder-" + identity)
                                    .start(() -> await(identity)));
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

    private void await(String identity) {
        try {
            rivals.awaitEnd(Leadership.holderName(identity));
            ended.accept(identity);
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
        thread.ifPresent(Thread::interrupt);
        thread = Optional.empty();
        followed = "";
    }
}
