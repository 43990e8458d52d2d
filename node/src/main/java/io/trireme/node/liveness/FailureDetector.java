package io.trireme.node.liveness;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * One agent's decisions about which peers to probe and which to suspect. It has no clock and does
 * no I/O. Times are milliseconds of the caller's monotonic clock. Not thread-safe.
 *
 * <pre>
 * unknown   -> alive      it responds for the first time
 * alive     -> watched    it is one of the next three on the ring, or a hint names it
 * watched   -> suspected  it misses five probes in a row while other peers respond
 * suspected -> alive      it responds to five probes in a row, or more after a relapse
 * </pre>
 *
 * <p>Silence is counted in ticks, not in time. An agent that is paused or starved has no ticks, so
 * it does not take its own absence for a peer's.
 */
final class FailureDetector {
    static final int INTERVAL_MILLIS = 600;

    /** The time between ticks while a probe has no response. */
    static final int RETRY_MILLIS = 200;

    static final int MISSES = 5;
    static final int MONITORED = 3;

    /** Further hints are ignored. A larger loss is left to the monitors' reports. */
    static final int WATCHED_MAX = 64;

    static final int FIRST_PROBES_PER_TICK = 16;

    /** The search for peers to monitor ends this far along the ring. */
    private static final int SUCCESSORS_MAX = 16;

    private static final int HINTS_PER_SENDER_AND_TICK = 16;
    private static final int UNKNOWN_RETRY_MILLIS = 10_000;

    /** After a reconnect, some peers respond a second later than others, because ARP retries. */
    private static final int RECONNECT_GRACE_MILLIS = 2_000;

    /** A Node turns NotReady before its pods do, so a suspicion has to outlast that moment. */
    private static final int LINGER_MILLIS = 30_000;

    private static final int RECOVERY_PROBES = 5;
    private static final int RECOVERY_DOUBLINGS_MAX = 3;
    private static final int RELAPSE_MILLIS = 120_000;

    /**
     * The work of one tick.
     *
     * @param hints the names to pass to {@link #hintReceivers}
     * @param checkControlPlane whether to call the API, and report success to {@link #connected}
     */
    record Tick(List<Peer> probes, List<String> hints, boolean checkControlPlane) {}

    private static final class Watch {
        final Peer peer;
        boolean monitored;
        boolean awaited;
        boolean suspected;
        boolean hintSent;
        int misses;
        int responses;
        long roundTripMillis;
        long nextProbe;
        long lastInRing;

        Watch(Peer peer) {
            this.peer = peer;
        }

        boolean inDoubt() {
            return awaited && !suspected;
        }
    }

    private record Recovery(long at, int doublings) {}

    private final Peer self;
    private final Map<String, Watch> watches = new LinkedHashMap<>();
    private final Map<String, Recovery> recoveries = new HashMap<>();
    private final Map<String, Integer> hintsBySender = new HashMap<>();
    private final List<String> hinted = new ArrayList<>();
    private Ring ring;
    private int position;

    /** The peers that have ever responded, by their distance from this node along the ring. */
    private BitSet known = new BitSet();

    private int nextUnknown = 1;
    private long unknownRetryAt;
    private int lastWitness;
    private boolean heard;
    private int unheardTicks;
    private long graceUntil = Long.MIN_VALUE;

    FailureDetector(Peer self) {
        this.self = self;
        this.ring = new Ring(List.of(self));
    }

    /** Replaces the members, which must include this node. A peer at a new address is unknown. */
    void update(Ring next) {
        List<Peer> responded = known.stream().mapToObj(this::successor).toList();
        ring = next;
        position = next.position(self.name());
        known = new BitSet();
        responded.forEach(this::markKnown);
        nextUnknown = 1;
        watches.values()
                .removeIf(watch ->
                        ring.position(watch.peer) < 0
                                && (!watch.suspected || ring.position(watch.peer.name()) >= 0));
    }

    void responded(Peer peer, long roundTripMillis) {
        heard = true;
        markKnown(peer);
        Watch watch = watches.get(peer.name());
        if (watch != null && watch.peer.equals(peer)) {
            watch.awaited = false;
            watch.hintSent = false;
            watch.misses = 0;
            watch.roundTripMillis = roundTripMillis;
        }
    }

    /** Records that the control plane has responded, so this node is not the one that is lost. */
    void connected() {
        heard = true;
    }

    /** Records that this node could not send all probes of a tick, which is no peer's fault. */
    void probesFailed(long now) {
        graceUntil = now + RECONNECT_GRACE_MILLIS;
    }

    /** Schedules a probe of a node that another one misses. */
    void hint(String sender, String name) {
        int at = ring.position(name);
        if (at >= 0
                && known.get(distance(at))
                && !watches.containsKey(name)
                && !hinted.contains(name)
                && watches.size() + hinted.size() < WATCHED_MAX
                && hintsBySender.merge(sender, 1, Integer::sum) <= HINTS_PER_SENDER_AND_TICK) {
            hinted.add(name);
        }
    }

    /** The time from the last tick to the next. Responses and hints change it. */
    int delayMillis() {
        return hinted.isEmpty() && !inDoubt() ? INTERVAL_MILLIS : RETRY_MILLIS;
    }

    /** The caller first passes on all responses that have arrived. */
    Tick tick(long now) {
        List<String> hints = countMisses(now);
        boolean unheard = unheardTicks > 0;
        var probes = new ArrayList<Peer>();
        probeSuspects(now, probes);
        chooseWatched();
        for (Watch watch : watches.values()) {
            if (!watch.suspected) {
                watch.awaited = true;
                watch.lastInRing = now;
                probes.add(watch.peer);
            }
        }
        if (unheard) {
            probeWitnesses(probes);
        }
        probeUnknown(now, probes);
        return new Tick(probes, hints, unheard && hasOnePeerLeft());
    }

    SortedSet<String> suspects() {
        return names(watch -> watch.suspected);
    }

    /** The suspects that this node monitors. Only it and two others report each of them. */
    SortedSet<String> suspectsToReport() {
        return names(watch -> watch.suspected && watch.monitored);
    }

    List<Peer> hintReceivers() {
        return ring.hintReceivers(position);
    }

    /** Whether no peer responds, so that this node is probably the one that is lost. */
    boolean isCutOff() {
        return unheardTicks >= MISSES;
    }

    /** The number of peers that have never responded, and so cannot be suspected. */
    int unknownPeers() {
        return ring.size() - 1 - known.cardinality();
    }

    /** A miss counts only if something else responded in the same tick. Returns the hints. */
    private List<String> countMisses(long now) {
        unheardTicks = heard || !inDoubt() ? 0 : Math.min(unheardTicks + 1, MISSES);
        if (isCutOff()) {
            graceUntil = now + RECONNECT_GRACE_MILLIS;
        }
        var hints = new ArrayList<String>();
        for (Watch watch : watches.values()) {
            if (now < graceUntil) {
                watch.misses = 0;
            } else if (heard && watch.inDoubt()) {
                watch.suspected = ++watch.misses >= MISSES;
                boolean late = (long) watch.misses * RETRY_MILLIS > 2 * watch.roundTripMillis;
                // The first hint lets all nodes count at once. The second repairs lost datagrams.
                if (watch.suspected || (late && !watch.hintSent)) {
                    watch.hintSent = true;
                    hints.add(watch.peer.name());
                }
            }
        }
        heard = false;
        return hints;
    }

    private void probeSuspects(long now, List<Peer> probes) {
        recoveries.values().removeIf(recovery -> now - recovery.at() > RELAPSE_MILLIS);
        for (var all = watches.values().iterator(); all.hasNext(); ) {
            Watch watch = all.next();
            if (!watch.suspected || now < watch.nextProbe) {
                continue;
            }
            if (ring.position(watch.peer) >= 0) {
                watch.lastInRing = now;
            }
            watch.responses = watch.awaited ? 0 : watch.responses + 1;
            Recovery last = recoveries.get(watch.peer.name());
            int doublings = last == null ? 0 : last.doublings();
            if (watch.responses >= RECOVERY_PROBES << doublings) {
                int next = Math.min(doublings + 1, RECOVERY_DOUBLINGS_MAX);
                recoveries.put(watch.peer.name(), new Recovery(now, next));
                all.remove();
            } else if (now - watch.lastInRing > LINGER_MILLIS) {
                all.remove();
            } else {
                watch.awaited = true;
                watch.nextProbe = now + INTERVAL_MILLIS;
                probes.add(watch.peer);
            }
        }
    }

    /** Watches the next live peers on the ring, the hinted ones, and those that owe a response. */
    private void chooseWatched() {
        for (Watch watch : watches.values()) {
            watch.monitored &= watch.suspected;
        }
        int live = 0;
        for (int distance = known.nextSetBit(1);
                distance > 0 && distance <= SUCCESSORS_MAX && live < MONITORED;
                distance = known.nextSetBit(distance + 1)) {
            Watch watch = watch(successor(distance));
            watch.monitored = true;
            live += watch.suspected ? 0 : 1;
        }
        watches.values().removeIf(watch -> !watch.monitored && !watch.suspected && !watch.awaited);
        for (String name : hinted) {
            int at = ring.position(name);
            if (at >= 0 && known.get(distance(at))) {
                var _ = watch(ring.at(at));
            }
        }
        hinted.clear();
        hintsBySender.clear();
    }

    /** All monitored peers may have died together. Any other response shows that they have. */
    private void probeWitnesses(List<Peer> probes) {
        for (int i = 0; i < MONITORED && !known.isEmpty(); i++) {
            int next = known.nextSetBit(lastWitness + 1);
            lastWitness = next > 0 ? next : known.nextSetBit(1);
            Peer witness = successor(lastWitness);
            if (!watches.containsKey(witness.name()) && !probes.contains(witness)) {
                probes.add(witness);
            }
        }
    }

    private void probeUnknown(long now, List<Peer> probes) {
        if (nextUnknown >= ring.size() && now >= unknownRetryAt) {
            nextUnknown = 1;
        }
        for (int i = 0; i < FIRST_PROBES_PER_TICK && nextUnknown < ring.size(); i++) {
            nextUnknown = known.nextClearBit(nextUnknown);
            if (nextUnknown < ring.size()) {
                probes.add(successor(nextUnknown++));
            }
            unknownRetryAt = now + UNKNOWN_RETRY_MILLIS;
        }
    }

    /** With several silent peers, a firewall on this node is likelier than their deaths. */
    private boolean hasOnePeerLeft() {
        long suspected =
                watches.values().stream()
                        .filter(watch -> watch.suspected && ring.position(watch.peer) >= 0)
                        .count();
        return known.cardinality() - suspected == 1;
    }

    private boolean inDoubt() {
        for (Watch watch : watches.values()) {
            if (watch.inDoubt()) {
                return true;
            }
        }
        return false;
    }

    private Watch watch(Peer peer) {
        return watches.computeIfAbsent(peer.name(), _ -> new Watch(peer));
    }

    private void markKnown(Peer peer) {
        int at = ring.position(peer);
        if (at >= 0) {
            known.set(distance(at));
        }
    }

    private int distance(int at) {
        return Math.floorMod(at - position, ring.size());
    }

    private Peer successor(int distance) {
        return ring.at(position + distance);
    }

    private SortedSet<String> names(Predicate<Watch> filter) {
        var names = new TreeSet<String>();
        for (Watch watch : watches.values()) {
            if (filter.test(watch)) {
                names.add(watch.peer.name());
            }
        }
        return names;
    }
}
