package io.trireme.server.roles;

import static java.util.Objects.requireNonNull;

import io.trireme.common.loop.BackgroundLoop;
import io.trireme.common.loop.Backoff;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Lets another server lead one of two roles when this one has led both for a while, as after the
 * loss of a server that is back. The caches there are warm, so it costs no more than a planned
 * stop; should nobody take the role, this server goes on, and tries again ever more seldom.
 */
final class LeaderRebalancer implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LeaderRebalancer.class);
    private static final Duration STEADY = Duration.ofSeconds(30);
    private static final Duration PAUSE_MAX = Duration.ofHours(1);

    /** A role that this server may lead. */
    interface Role {
        String name();

        /** Whether this server leads it now. */
        boolean leads();

        /** Gives it to another server, if one takes it. */
        void resign();
    }

    private final List<Role> roles;
    private final BooleanSupplier alone;
    private final Duration steady;
    private final BackgroundLoop thread;

    /**
     * @param roles this server's, the one that it prefers first
     * @param alone whether there is no other server
     */
    LeaderRebalancer(List<Role> roles, BooleanSupplier alone) {
        this(roles, alone, STEADY);
    }

    /**
     * @param steady how long it leads several before it gives one up, the first time
     */
    LeaderRebalancer(List<Role> roles, BooleanSupplier alone, Duration steady) {
        this.roles = List.copyOf(roles);
        this.alone = requireNonNull(alone, "alone");
        this.steady = requireNonNull(steady, "steady");
        this.thread = BackgroundLoop.restarting("roles-spread", this::run);
    }

    void start() {
        thread.start();
    }

    private void run() throws InterruptedException {
        var pauses = new Backoff(steady, PAUSE_MAX);
        Duration pause = pauses.next();
        boolean several = false;
        while (true) {
            Thread.sleep(pause);
            List<Role> led = roles.stream().filter(Role::leads).toList();
            if (led.size() < 2 || alone.getAsBoolean()) {
                several = false;
                pauses.reset();
                pause = pauses.next();
            } else if (!several) {
                several = true;
            } else {
                var given = led.getLast();
                log.atInfo()
                        .addKeyValue("role", given.name())
                        .log("releasing leadership to balance components across servers");
                given.resign();
                pause = pauses.next();
            }
        }
    }

    @Override
    public void close() {
        thread.stop();
    }
}
