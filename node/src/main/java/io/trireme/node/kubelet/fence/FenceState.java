package io.trireme.node.kubelet.fence;

import io.trireme.client.lease.FenceDeclaration;
import io.trireme.client.lease.RestartNotice;
import io.trireme.node.kubelet.volume.Staging;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The fenced pods of a node, and the time until which each may run. It is pure and not thread-safe.
 * Times are milliseconds since boot, including suspend.
 *
 * <p>A pod's <em>guard</em> has the watchdog reset the machine unless the pod's volumes are
 * unstaged soon after its deadline. A guard is first wanted, then armed by the enforcer, and only
 * then promised in a renewal. It ends when the volumes are unstaged, or when a renewal without the
 * promise is confirmed. Unstaged volumes are staged again only after such a renewal.
 */
public final class FenceState {
    /** Long enough for a server's loss, and short enough for a failover within 30 s. */
    public static final Duration DURATION = Duration.ofSeconds(17);

    /** The time that an agent which stops in order leaves to the next one. */
    public static final Duration HANDOVER_DURATION = RestartNotice.DURATION;

    /**
     * A renewal on its way to the server.
     *
     * @param duration for which the declared pods may run if it is confirmed
     * @param withdrawn the pods that leave the fence if it is confirmed
     */
    public record Renewal(
            long sentMillis,
            Duration duration,
            FenceDeclaration declaration,
            Set<String> withdrawn) {}

    private enum Wish {
        FENCED,
        /** The annotation was removed, and the pod may run on. */
        UNFENCED,
        /** The pod has ended for good. */
        ENDED
    }

    private static final class Entry {
        long deadlineMillis;
        Wish wish = Wish.FENCED;

        /** Whether the deadline would hold without this agent. */
        boolean enforced;

        /** The enforcer's deadline. After a handover it is later than this agent's for a while. */
        long enforcedMillis;

        /** Whether a renewal of this agent that declared the pod was confirmed. */
        boolean declared;

        boolean guardWanted;

        /** Whether the enforcer has the guard, and the watchdog runs. */
        boolean armed;

        /** Whether the stored Lease may list the pod as guarded. */
        boolean promised;

        Staging staging = Staging.STAGED;
        boolean unstaging;

        Entry(long deadlineMillis) {
            this.deadlineMillis = deadlineMillis;
        }

        boolean owesUnstaging() {
            return promised && staging == Staging.STAGED;
        }
    }

    private final Duration watchdogTimeout;
    private final Map<String, Entry> entries = new TreeMap<>();
    private final NavigableSet<String> revoked = new TreeSet<>();

    /** The revoked pods that are gone from the API, while the Lease still lists them. */
    private final Set<String> gone = new TreeSet<>();

    /** The start of the handover, which never ends. */
    private OptionalLong handoverMillis = OptionalLong.empty();

    /** The time until which another boot of this node may still run its pods. */
    private long otherBootMillis;

    private Duration guardTimeout = Duration.ZERO;
    private boolean shuttingDown;
    private boolean guardsWithdrawn;

    /**
     * @param watchdogTimeout the time from the enforcer's failure to the machine's reset; zero
     *     without a watchdog
     */
    public FenceState(Duration watchdogTimeout) {
        this.watchdogTimeout = watchdogTimeout;
    }

    /** Takes over a deadline that an earlier agent gave the enforcer. */
    public void restore(String uid, long deadlineMillis) {
        entries.put(uid, new Entry(deadlineMillis));
    }

    /**
     * Fences a pod, and returns whether that is a change. A new pod gets a whole period, because it
     * may be running already. That is safe: if it runs, no stored Lease declares it yet.
     */
    public boolean request(String uid, long nowMillis) {
        return entries.putIfAbsent(uid, new Entry(nowMillis + DURATION.toMillis())) == null
                || wish(uid, Wish.FENCED);
    }

    /** Lets a pod run without the fence, once the Lease no longer declares it. */
    public boolean withdraw(String uid) {
        return wish(uid, Wish.UNFENCED);
    }

    /** Forgets a pod that will never run again, once the Lease no longer declares it. */
    public boolean end(String uid) {
        return wish(uid, Wish.ENDED);
    }

    private boolean wish(String uid, Wish wish) {
        Entry entry = entries.get(uid);
        if (entry == null || entry.wish == wish) {
            return false;
        }
        entry.wish = wish;
        return true;
    }

    /**
     * Sets the pods that are on disk and known to a live enforcer, with the deadlines that it has.
     * Returns whether one is new.
     */
    public boolean enforce(Map<String, Long> deadlines) {
        boolean added = false;
        for (var entry : entries.entrySet()) {
            boolean enforced = deadlines.containsKey(entry.getKey());
            added |= enforced && !entry.getValue().enforced;
            entry.getValue().enforced = enforced;
            entry.getValue().enforcedMillis = deadlines.getOrDefault(entry.getKey(), 0L);
        }
        return added;
    }

    /** Takes over a guard that an earlier agent gave the enforcer, and may have promised. */
    public void restoreGuard(String uid) {
        Entry entry = entries.get(uid);
        if (entry != null) {
            entry.guardWanted = true;
            entry.promised = true;
        }
    }

    /** Sets whether a fenced pod should have a guard. */
    public void wantGuard(String uid, boolean wanted) {
        Entry entry = entries.get(uid);
        if (entry != null) {
            entry.guardWanted = wanted && !guardsWithdrawn;
        }
    }

    /** Whether the pod has a guard, or may get one at any moment. */
    public boolean isGuarded(String uid) {
        Entry entry = entries.get(uid);
        return entry != null
                && entry.staging == Staging.STAGED
                && (entry.guardWanted || entry.promised);
    }

    /** Returns the guards to give the enforcer. From now on, no other pod counts as armed. */
    public SortedSet<String> guards(long nowMillis) {
        SortedSet<String> guards =
                select(entry -> entry.owesUnstaging() || mayArm(entry, nowMillis));
        entries.forEach((uid, entry) -> entry.armed &= guards.contains(uid));
        return guards;
    }

    private static boolean mayArm(Entry entry, long nowMillis) {
        return entry.guardWanted
                && entry.staging == Staging.STAGED
                && entry.declared
                && nowMillis < entry.deadlineMillis;
    }

    /** Sets the guards for which the enforcer runs a watchdog. Returns whether one is new. */
    public boolean arm(Set<String> uids, Duration timeout) {
        boolean added = !select(entry -> entry.armed).containsAll(uids);
        entries.forEach((uid, entry) -> entry.armed = uids.contains(uid));
        guardTimeout = timeout;
        return added;
    }

    /** The pods whose volumes must be unstaged now. */
    public SortedSet<String> dueForUnstage(long nowMillis) {
        return select(entry ->
                !entry.unstaging
                        && entry.staging != Staging.UNSTAGED
                        && (entry.deadlineMillis <= nowMillis
                                || (shuttingDown && (entry.guardWanted || entry.promised))));
    }

    /** Returns whether the pod is due. If so, it cannot start until {@link #endUnstage}. */
    public boolean beginUnstage(String uid, long nowMillis) {
        boolean due = dueForUnstage(nowMillis).contains(uid);
        if (due) {
            entries.get(uid).unstaging = true;
        }
        return due;
    }

    /** Ends an attempt. One that failed does not undo what an earlier one has reached. */
    public void endUnstage(String uid, Staging reached) {
        Entry entry = entries.get(uid);
        if (entry != null && entry.unstaging) {
            entry.unstaging = false;
            entry.staging = Collections.max(List.of(entry.staging, reached));
        }
    }

    /** Makes the guarded pods due for unstaging, and lets no pod start again. */
    public void beginShutdown() {
        shuttingDown = true;
    }

    /** Has all further renewals promise nothing for volumes that are still staged. */
    public void withdrawGuards() {
        guardsWithdrawn = true;
        entries.values().forEach(entry -> entry.guardWanted = false);
    }

    private SortedSet<String> select(Predicate<Entry> condition) {
        var uids = new TreeSet<>(entries.keySet());
        uids.removeIf(uid -> !condition.test(entries.get(uid)));
        return uids;
    }

    /** Lets no pod start before this time, and no renewal promise that the pods stop earlier. */
    public void waitForOtherBoot(long untilMillis) {
        otherBootMillis = Math.max(otherBootMillis, untilMillis);
    }

    /** Not positive once the other boot's pods have stopped. */
    public long otherBootMillisLeft(long nowMillis) {
        return otherBootMillis - nowMillis;
    }

    /**
     * Has all further renewals ask for {@link #HANDOVER_DURATION}, and withdraw the guards. They
     * would reset the machine if no agent follows, or one that knows no guards.
     */
    public void beginHandover(long nowMillis) {
        withdrawGuards();
        handoverMillis = OptionalLong.of(handoverMillis.orElse(nowMillis));
    }

    /** Whether the enforcer has the long deadline of every pod that may still run. */
    public boolean isHandedOver() {
        long wanted = handoverMillis.orElseThrow() + HANDOVER_DURATION.toMillis();
        return entries.entrySet().stream()
                .filter(entry -> !revoked.contains(entry.getKey()))
                .allMatch(entry -> entry.getValue().enforcedMillis >= wanted);
    }

    /**
     * @param storedRevoked the revoked pods in the version of the Lease that the renewal replaces
     */
    public Renewal prepare(Set<String> storedRevoked, long nowMillis) {
        gone.retainAll(storedRevoked);
        storedRevoked.stream().filter(uid -> !gone.contains(uid)).forEach(revoked::add);
        var declared = new TreeSet<String>();
        var withdrawn = new TreeSet<String>();
        entries.forEach((uid, entry) -> {
            if (revoked.contains(uid)) {
                entry.deadlineMillis = 0;
            }
            if (mayLeave(uid, entry)) {
                withdrawn.add(uid);
            } else if (entry.enforced && !revoked.contains(uid)) {
                declared.add(uid);
            }
        });
        Duration duration = handoverMillis.isPresent() ? HANDOVER_DURATION : DURATION;
        // This write may commit without a response. The enforcer then keeps the deadlines it has.
        long millis = Math.max(duration.toMillis(), otherBootMillisLeft(nowMillis));
        for (String uid : declared) {
            millis = Math.max(millis, entries.get(uid).enforcedMillis - nowMillis);
        }
        SortedSet<String> guarded = select(this::mayPromise);
        guarded.retainAll(declared);
        guarded.forEach(uid -> entries.get(uid).promised = true);
        Duration reset =
                guarded.isEmpty()
                        ? watchdogTimeout
                        : Collections.max(List.of(watchdogTimeout, guardTimeout));
        Duration stopWithin = reset.plusSeconds(Math.ceilDiv(millis, 1000));
        return new Renewal(
                nowMillis,
                duration,
                new FenceDeclaration(stopWithin, declared, revoked, guarded),
                withdrawn);
    }

    /** A shutdown keeps the promise for unstaged volumes, so that their pods move. */
    private boolean mayPromise(Entry entry) {
        return entry.staging == Staging.STAGED
                ? entry.guardWanted && entry.armed
                : shuttingDown && entry.promised;
    }

    /** Applies a renewal that the server has confirmed. It counts from when it was sent. */
    public void confirm(Renewal renewal) {
        entries.forEach((uid, entry) ->
                entry.promised &=
                        revoked.contains(uid) || renewal.declaration().guarded().contains(uid));
        for (String uid : renewal.declaration().pods()) {
            Entry entry = entries.get(uid);
            entry.deadlineMillis = renewal.sentMillis() + renewal.duration().toMillis();
            entry.declared = true;
            if (!entry.promised && !entry.unstaging && !shuttingDown) {
                entry.staging = Staging.STAGED;
            }
        }
        for (String uid : renewal.withdrawn()) {
            entries.get(uid).declared = false;
            if (mayLeave(uid, entries.get(uid))) {
                entries.remove(uid);
            }
        }
    }

    private boolean mayLeave(String uid, Entry entry) {
        return revoked.contains(uid)
                ? entry.wish == Wish.ENDED && !entry.owesUnstaging()
                : entry.wish != Wish.FENCED;
    }

    /** The revoked pods of which nothing is left on the node. */
    public SortedSet<String> revokedAndEnded() {
        var ended = new TreeSet<>(revoked);
        ended.removeAll(entries.keySet());
        return ended;
    }

    /** Drops a revocation. A linearizable read must have shown that the pod is gone or finished. */
    public void forgetRevoked(String uid) {
        if (!entries.containsKey(uid) && revoked.remove(uid)) {
            gone.add(uid);
        }
    }

    /** Whether the fence decides if the pod may start, whatever its annotation says. */
    public boolean covers(String uid) {
        return entries.containsKey(uid) || revoked.contains(uid);
    }

    /** The reason why a fenced pod may not start, or stage a volume, now. */
    public Optional<String> findObstacle(String uid, long nowMillis) {
        Entry entry = entries.get(uid);
        if (revoked.contains(uid)) {
            return Optional.of("the control plane has moved the pod off this node");
        }
        if (nowMillis < otherBootMillis) {
            return Optional.of("the Lease of the node's previous boot has not expired yet");
        }
        if (entry == null || !entry.enforced) {
            return Optional.of("the fence's enforcer does not have the pod yet");
        }
        if (!entry.declared || entry.deadlineMillis <= nowMillis) {
            return Optional.of("the node cannot renew its Lease");
        }
        if (shuttingDown) {
            return Optional.of("the node is shutting down");
        }
        return entry.unstaging || entry.staging != Staging.STAGED
                ? Optional.of("its volumes are being unstaged, because the Lease had expired")
                : Optional.empty();
    }

    /** By pod uid. */
    public SortedMap<String, Long> deadlines() {
        var deadlines = new TreeMap<String, Long>();
        entries.forEach((uid, entry) -> deadlines.put(uid, entry.deadlineMillis));
        return deadlines;
    }

    public boolean isEmpty() {
        return entries.isEmpty() && revoked.isEmpty();
    }
}
