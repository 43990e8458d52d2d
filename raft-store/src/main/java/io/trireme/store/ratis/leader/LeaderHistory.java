package io.trireme.store.ratis.leader;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * This member's last contact with a quorum, and how it last saw a leadership end. Ratis' own timers
 * cannot serve: they restart with every change of role, and so with every failed election.
 */
public final class LeaderHistory {
    /** Contact after a longer silence is reported to the listener. */
    private static final long SILENCE_NANOS = Duration.ofSeconds(1).toNanos();

    private static final long NEVER = Long.MIN_VALUE;

    private final long startedNanos = System.nanoTime();

    /** Relative to the start. */
    private final AtomicLong contactNanos = new AtomicLong(NEVER);

    private volatile Optional<Ending> ending = Optional.empty();
    private volatile Runnable listener = () -> {};

    /** The ways to end a leadership that a follower can observe. */
    public enum Cause {
        TRANSFER,
        PROCESS_EXIT,
        UNHEALTHY
    }

    /**
     * The end of a leadership.
     *
     * @param nanos when it was observed, by {@link System#nanoTime}
     */
    public record Ending(String leader, Cause cause, long nanos) {}

    /** Sets the listener for changes of leader, members and contact. It must not block. */
    public void onChange(Runnable listener) {
        this.listener = listener;
    }

    public void changed() {
        listener.run();
    }

    /** Records contact with the leader or, on the leader, with a majority. */
    public void contact(Duration ago) {
        long at = System.nanoTime() - startedNanos - ago.toNanos();
        if (contactNanos.getAndAccumulate(at, Math::max) < at - SILENCE_NANOS) {
            changed();
        }
    }

    /** Empty if there was no contact since the start. */
    public Optional<Duration> findContactAge() {
        long at = contactNanos.get();
        return at == NEVER ? Optional.empty() : Optional.of(uptime().minusNanos(at));
    }

    public Duration uptime() {
        return Duration.ofNanos(System.nanoTime() - startedNanos);
    }

    public void ended(String leader, Cause cause) {
        ending = Optional.of(new Ending(leader, cause, System.nanoTime()));
        changed();
    }

    public Optional<Ending> findEnding() {
        return ending;
    }
}
