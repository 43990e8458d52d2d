package io.trireme.store.ratis;

import io.trireme.common.loop.BackgroundLoop;
import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.config.StoreTimeouts;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.function.Consumer;

/**
 * Has this member resign when it leads and no quorum answers it (Raft thesis §6.2).
 *
 * <p>This replaces Ratis' own check, which never runs while clients write, and which deposes a
 * leader whose own process was paused. Silence is therefore also counted in rounds, which stand
 * still during a pause: afterwards the followers have 2 s to respond.
 */
final class CheckQuorum {
    private static final Logger LOG = LoggerFactory.getLogger(CheckQuorum.class);

    private static final int ELECTION_TIMEOUTS = 2;
    private static final int SILENT_ROUNDS_MIN = 5;

    private final String self;
    private final Leadership leadership;
    private final Duration recent;
    private final Duration silenceMax;

    /** Consecutive rounds without a recent response of a quorum; owned by the rounds' thread. */
    private int silentRounds;

    private CheckQuorum(String self, Leadership leadership, StoreTimeouts timeouts) {
        this.self = self;
        this.leadership = leadership;
        this.recent = timeouts.electionTimeoutMin();
        this.silenceMax = timeouts.electionTimeoutMax().multipliedBy(ELECTION_TIMEOUTS);
    }

    /**
     * @param onFault told if the watch ends by a fault
     */
    static BackgroundLoop watch(
            StoreConfig config, Leadership leadership, Consumer<Throwable> onFault) {
        StoreTimeouts timeouts = config.timeouts();
        return MemberLoops.start(
                "store-" + config.self() + "-lone-leader",
                timeouts.electionTimeoutMin().dividedBy(2),
                new CheckQuorum(config.self(), leadership, timeouts)::look,
                onFault);
    }

    private void look() {
        Duration silence = leadership.aloneFor();
        silentRounds = silence.compareTo(recent) > 0 ? silentRounds + 1 : 0;
        if (silentRounds >= SILENT_ROUNDS_MIN && silence.compareTo(silenceMax) > 0) {
            LOG.atWarn()
                    .addKeyValue("member", self)
                    .addKeyValue("silence-millis", silence.toMillis())
                    .log("lost contact with a quorum; stepping down as Raft leader");
            leadership.resign(silenceMax);
        }
    }
}
