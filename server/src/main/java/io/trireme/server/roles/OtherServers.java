package io.trireme.server.roles;

import static java.util.Objects.requireNonNull;

import io.trireme.common.loop.Backoff;
import io.trireme.config.HostPort;
import io.trireme.election.Rivals;
import io.trireme.store.Members;

import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.time.Duration;
import java.util.Optional;

/**
 * What a candidate for a role knows of the other servers. A leader's process has ended when a
 * connection to its store member ended and the port refuses the next one: its machine answers, and
 * says that nobody listens. A refusal by itself proves nothing, as a firewall refuses too, and
 * would have two servers take the role from each other for ever. A process of this server's own
 * name has ended for certain: its data directory, which only one can lock, is ours. A {@link
 * SilenceWatch} detects a leader that may be alive but does not respond.
 */
final class OtherServers implements Rivals {
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(1);
    private static final Duration PAUSE_MIN = Duration.ofMillis(10);
    private static final Duration PAUSE_MAX = Duration.ofSeconds(1);

    private final String self;
    private final RolePreference preference;
    private final Members members;
    private final SilenceWatch silence;
    private final HealthWatch health;

    /**
     * @param self this server's name, by which members and holders of Leases are known too
     */
    OtherServers(
            String self,
            RolePreference preference,
            Members members,
            SilenceWatch silence,
            HealthWatch health) {
        this.self = requireNonNull(self, "self");
        this.preference = requireNonNull(preference, "preference");
        this.members = requireNonNull(members, "members");
        this.silence = requireNonNull(silence, "silence");
        this.health = requireNonNull(health, "health");
    }

    @Override
    public Duration holdBack(String lastHolder) {
        var names = members.all().stream().map(Members.Member::id).toList();
        return preference.holdBack(self, lastHolder, names);
    }

    @Override
    public void awaitEnd(String holder) throws InterruptedException {
        if (holder.equals(self)) {
            return;
        }
        boolean met = false;
        var backoff = new Backoff(PAUSE_MIN, PAUSE_MAX);
        while (true) {
            long since = System.nanoTime();
            Contact contact = contact(holder);
            if (met && contact == Contact.REFUSED) {
                return;
            }
            met |= contact == Contact.ENDED;
            if (met && System.nanoTime() - since >= PAUSE_MAX.toNanos()) {
                backoff.reset();
            }
            Thread.sleep(backoff.next());
        }
    }

    @Override
    public void awaitSilence(String holder) throws InterruptedException {
        silence.await(holder);
    }

    @Override
    public void awaitUnhealthy(String holder) throws InterruptedException {
        health.awaitUnhealthy(holder);
    }

    @Override
    public boolean shouldYield() {
        return health.shouldYield();
    }

    private enum Contact {
        /** A connection stood, and has ended now. */
        ENDED,
        REFUSED,
        /** No answer, or no such member. */
        NONE
    }

    /** Holds a connection for as long as it stands. */
    private Contact contact(String server) throws InterruptedException {
        Optional<HostPort> address = address(server);
        if (address.isEmpty()) {
            return Contact.NONE;
        }
        boolean connected = false;
        try (var socket = new Socket()) {
            socket.connect(address.get().socketAddress(), (int) CONNECT_LIMIT.toMillis());
            connected = true;
            // The member waits for a TLS handshake that never comes: all there is to read is the
            // end.
            int _ = socket.getInputStream().read();
            return Contact.ENDED;
        } catch (IOException e) {
            // An interrupt closes the socket of a virtual thread.
            if (Thread.interrupted()) {
                throw new InterruptedException("interrupted while monitoring " + server);
            }
            if (connected) {
                return Contact.ENDED;
            }
            // With a limit below the system's own, a ConnectException is a refusal and no silence.
            return e instanceof ConnectException ? Contact.REFUSED : Contact.NONE;
        }
    }

    private Optional<HostPort> address(String server) {
        return members.all().stream()
                .filter(member -> member.id().equals(server))
                .findFirst()
                .flatMap(member -> HostPort.parse(member.address()));
    }
}
