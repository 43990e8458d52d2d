package io.trireme.node.announce;

import io.trireme.node.announce.Advertisement.Entry;
import io.trireme.node.announce.Advertisement.Kind;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * One machine's part in the election of a holder for each address. Times are milliseconds of a
 * monotonic clock. Each address has its own state:
 *
 * <pre>
 * WAITING  -> CLAIMING  nobody has shown the address for TIMEOUT, or its holder has released it
 * CLAIMING -> WAITING   a holder advertises it, a machine answers the probe, or a higher rank claims it
 * CLAIMING -> HOLDING   after CLAIM_ROUNDS rounds without any of that
 * HOLDING  -> WAITING   this machine has sent nothing for TIMEOUT, is no candidate any more, or
 *                       hears a holder of higher rank, as it does when a partition heals
 * </pre>
 *
 * A holder is never preempted, because moving an address breaks its connections.
 */
final class Election {
    /** The time between two calls of {@link #round}. */
    static final long ROUND_MILLIS = 200;

    static final long TIMEOUT_MILLIS = 1500;
    private static final int CLAIM_ROUNDS = 2;

    /** Releases and announcements are repeated, because frames get lost. */
    private static final int RELEASE_ROUNDS = 3;

    private static final int ANNOUNCE_ROUNDS = 5;

    /** A later announcement corrects the caches that have missed all earlier ones. */
    private static final int REFRESH_ROUNDS = 50;

    /**
     * The frames to send in one round.
     *
     * @param probes addresses to ask for, in case a machine outside the election has them
     * @param announcements addresses for gratuitous ARP or unsolicited neighbor advertisements
     */
    record Round(
            Advertisement advertisement,
            List<InetAddress> probes,
            List<InetAddress> announcements) {}

    private enum State {
        WAITING,
        CLAIMING,
        HOLDING
    }

    private static final class Seat {
        Candidacy candidacy = Candidacy.NONE;
        State state = State.WAITING;

        /** The end of WAITING. */
        long deadline;

        /** Rounds since CLAIMING began, or since a holder began to announce. */
        int rounds;

        int releasesLeft;

        void waitUntil(long time) {
            if (state == State.HOLDING) {
                releasesLeft = RELEASE_ROUNDS;
            }
            state = State.WAITING;
            deadline = time;
        }

        void enter(State next) {
            state = next;
            rounds = 0;
            releasesLeft = 0;
        }
    }

    private final long id;
    private final Map<InetAddress, Seat> seats = new LinkedHashMap<>();
    private long lastRound;

    Election(long id, long now) {
        this.id = id;
        this.lastRound = now;
    }

    /** Sets the addresses of the election, and this machine's candidacy for each. */
    void update(Map<InetAddress, Candidacy> candidacies, long now) {
        seats.keySet().retainAll(candidacies.keySet());
        candidacies.forEach((address, candidacy) -> {
            Seat seat = seats.computeIfAbsent(address, _ -> newSeat(now));
            seat.candidacy = candidacy;
            if (seat.state == State.HOLDING
                    ? candidacy == Candidacy.NONE
                    : seat.state == State.CLAIMING && candidacy != Candidacy.FULL) {
                seat.waitUntil(now + TIMEOUT_MILLIS);
            }
        });
    }

    private static Seat newSeat(long now) {
        var seat = new Seat();
        seat.waitUntil(now + TIMEOUT_MILLIS);
        return seat;
    }

    /** Takes an address for which this machine's kernel has been answering. */
    void inherit(InetAddress address) {
        Seat seat = seats.get(address);
        if (seat != null && seat.candidacy != Candidacy.NONE) {
            seat.enter(State.HOLDING);
        }
    }

    void received(Advertisement advertisement, long now) {
        stepDownAfterPause(now);
        for (Entry entry : advertisement.entries()) {
            Seat seat = seats.get(entry.address());
            if (seat != null) {
                boolean outranked = outranks(advertisement.sender(), entry.address());
                if (seat.state == State.HOLDING) {
                    receivedAsHolder(seat, entry.kind(), outranked, now);
                } else if (entry.kind() == Kind.HOLD || (entry.kind() == Kind.CLAIM && outranked)) {
                    seat.waitUntil(now + TIMEOUT_MILLIS);
                } else if (entry.kind() == Kind.RELEASE) {
                    seat.deadline = now;
                }
            }
        }
    }

    private static void receivedAsHolder(Seat seat, Kind kind, boolean outranked, long now) {
        if (kind == Kind.HOLD && outranked) {
            seat.waitUntil(now + TIMEOUT_MILLIS);
        } else if (kind != Kind.CLAIM) {
            // There was a second holder, and clients may have learned its MAC address.
            seat.rounds = 0;
        }
    }

    /**
     * Another machine has answered ARP or NDP for an address.
     *
     * @return whether that has ended a claim of this machine
     */
    boolean answered(InetAddress address, long now) {
        Seat seat = seats.get(address);
        if (seat == null || seat.state != State.CLAIMING) {
            return false;
        }
        seat.waitUntil(now + TIMEOUT_MILLIS);
        return true;
    }

    /** Advances all addresses. The caller first passes in everything that has arrived. */
    Round round(long now) {
        stepDownAfterPause(now);
        lastRound = now;
        var round =
                new Round(
                        new Advertisement(id, new ArrayList<>()),
                        new ArrayList<>(),
                        new ArrayList<>());
        seats.forEach((address, seat) -> {
            advance(seat, now);
            send(address, seat, round);
        });
        return round;
    }

    private static void advance(Seat seat, long now) {
        if (seat.state == State.WAITING
                && seat.candidacy == Candidacy.FULL
                && now >= seat.deadline) {
            seat.enter(State.CLAIMING);
        } else if (seat.state == State.CLAIMING && seat.rounds == CLAIM_ROUNDS) {
            seat.enter(State.HOLDING);
        }
    }

    private static void send(InetAddress address, Seat seat, Round round) {
        List<Entry> entries = round.advertisement().entries();
        switch (seat.state) {
            case WAITING -> {
                if (seat.releasesLeft > 0) {
                    seat.releasesLeft--;
                    entries.add(new Entry(Kind.RELEASE, address));
                }
            }
            case CLAIMING -> {
                seat.rounds++;
                entries.add(new Entry(Kind.CLAIM, address));
                round.probes().add(address);
            }
            case HOLDING -> {
                entries.add(new Entry(Kind.HOLD, address));
                if (seat.rounds < ANNOUNCE_ROUNDS || seat.rounds % REFRESH_ROUNDS == 0) {
                    round.announcements().add(address);
                }
                seat.rounds++;
            }
        }
    }

    /** Whether this machine may answer for an address. */
    boolean holds(InetAddress address, long now) {
        stepDownAfterPause(now);
        Seat seat = seats.get(address);
        return seat != null && seat.state == State.HOLDING;
    }

    Set<InetAddress> held(long now) {
        var held = new LinkedHashSet<>(seats.keySet());
        held.removeIf(address -> !holds(address, now));
        return held;
    }

    /** The fence: after a pause of this process, others may have been elected. */
    private void stepDownAfterPause(long now) {
        if (now - lastRound >= TIMEOUT_MILLIS) {
            lastRound = now;
            seats.values().stream()
                    .filter(seat -> seat.state != State.WAITING)
                    .forEach(seat -> seat.waitUntil(now));
        }
    }

    private boolean outranks(long other, InetAddress address) {
        return rank(other, address) > rank(id, address);
    }

    /** Differs from address to address, which spreads them. Two ids never have the same rank. */
    private static long rank(long id, InetAddress address) {
        long rank = id;
        for (byte octet : address.getAddress()) {
            rank = (rank + octet) * 0x9e3779b97f4a7c15L;
            rank ^= rank >>> 29;
        }
        return rank * 0x9e3779b97f4a7c15L;
    }
}
