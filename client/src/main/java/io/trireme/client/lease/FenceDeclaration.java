package io.trireme.client.lease;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.coordination.v1.Lease;

import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The annotations of a node's Lease by which its agent and the controller agree on fenced pods.
 * Both write the Lease with its resourceVersion, so the store orders a revocation against every
 * renewal.
 *
 * @param stopWithin the time after a renewal was sent by which the pods have stopped, unless
 *     another renewal follows
 * @param pods the uids of the pods for which the node promises that
 * @param revoked the uids of the pods that must never run on the node again. The controller adds
 *     one, and the node removes it once the pod is gone and its volumes are unstaged
 * @param guarded the uids of the pods for which the node also promises that, within the same time,
 *     their volumes are unstaged or its watchdog has reset it. A revocation leaves them listed
 * @param restored whether the renewal is older than a restore or a recovery. The node may have
 *     withdrawn it in the lost history, so it proves nothing
 */
public record FenceDeclaration(
        Duration stopWithin,
        SortedSet<String> pods,
        SortedSet<String> revoked,
        SortedSet<String> guarded,
        boolean restored) {
    public static final FenceDeclaration NONE =
            new FenceDeclaration(Duration.ZERO, new TreeSet<>(), new TreeSet<>());

    private static final String RENEWAL = "trireme.io/fence-renewal";
    private static final String SECONDS = "trireme.io/fence-seconds";
    private static final String PODS = "trireme.io/fence-pods";
    private static final String REVOKED = "trireme.io/fence-revoked";
    private static final String GUARDED = "trireme.io/fence-guarded";

    /** Controllers trust {@link #GUARDED} only if this names the latest renewal. */
    private static final String GUARDED_RENEWAL = "trireme.io/fence-guarded-renewal";

    /** Names the restored renewal, so that the next one of any agent ends its effect. */
    private static final String RESTORED_RENEWAL = "trireme.io/fence-restored-renewal";

    /** For the enforcer to notice the deadline, and for killed processes to end. */
    private static final Duration KILL_TIME = Duration.ofSeconds(2);

    private static final int CLOCK_RATE_ERROR_PERCENT = 5;

    public FenceDeclaration {
        pods = Collections.unmodifiableSortedSet(new TreeSet<>(pods));
        revoked = Collections.unmodifiableSortedSet(new TreeSet<>(revoked));
        guarded = Collections.unmodifiableSortedSet(new TreeSet<>(guarded));
    }

    /** The declaration of a new renewal. */
    public FenceDeclaration(
            Duration stopWithin,
            SortedSet<String> pods,
            SortedSet<String> revoked,
            SortedSet<String> guarded) {
        this(stopWithin, pods, revoked, guarded, /* restored= */ false);
    }

    /** A declaration that promises nothing about volumes. */
    public FenceDeclaration(
            Duration stopWithin, SortedSet<String> pods, SortedSet<String> revoked) {
        this(stopWithin, pods, revoked, new TreeSet<>());
    }

    /**
     * The declaration of the Lease's latest renewal. A stock kubelet keeps annotations that it does
     * not know, so those of an earlier renewal are ignored.
     */
    public static FenceDeclaration of(Lease lease) {
        String seconds = annotation(lease, SECONDS);
        if (!annotation(lease, RENEWAL).equals(renewal(lease))
                || !seconds.matches("[1-9][0-9]{0,5}")) {
            return NONE;
        }
        return new FenceDeclaration(
                Duration.ofSeconds(Long.parseLong(seconds)),
                uids(lease, PODS),
                revokedIn(lease),
                annotation(lease, GUARDED_RENEWAL).equals(renewal(lease))
                        ? uids(lease, GUARDED)
                        : new TreeSet<>(),
                annotation(lease, RESTORED_RENEWAL).equals(renewal(lease)));
    }

    /** The revoked pods, whichever program renewed the Lease last. */
    public static SortedSet<String> revokedIn(Lease lease) {
        return uids(lease, REVOKED);
    }

    /** The time on another machine's clock after which the pods have certainly stopped. */
    public Duration stoppedAfter() {
        return stopWithin
                .multipliedBy(100 + CLOCK_RATE_ERROR_PERCENT)
                .dividedBy(100)
                .plus(KILL_TIME);
    }

    /** Whether a guarded pod was revoked since the node's last renewal. */
    public boolean isNodeFenced() {
        return !Collections.disjoint(guarded, revoked);
    }

    public boolean isEmpty() {
        return pods.isEmpty() && revoked.isEmpty();
    }

    public FenceDeclaration revoke(Collection<String> uids) {
        var left = new TreeSet<>(pods);
        left.removeAll(Set.copyOf(uids));
        var all = new TreeSet<>(revoked);
        all.addAll(uids);
        return new FenceDeclaration(stopWithin, left, all, guarded, restored);
    }

    /** The pods stay listed, because another boot of the node must still wait for them. */
    public FenceDeclaration asRestored() {
        return new FenceDeclaration(
                stopWithin, pods, revoked, new TreeSet<>(), /* restored= */ !isEmpty());
    }

    /** Replaces the declaration in a Lease whose {@code renewTime} is already set. */
    public void writeTo(Lease lease) {
        var annotations =
                new TreeMap<String, String>(
                        requireNonNullElse(lease.getMetadata().getAnnotations(), Map.of()));
        List.of(RENEWAL, SECONDS, PODS, REVOKED, GUARDED, GUARDED_RENEWAL, RESTORED_RENEWAL)
                .forEach(annotations::remove);
        if (!isEmpty()) {
            annotations.put(RENEWAL, renewal(lease));
            annotations.put(SECONDS, Long.toString(stopWithin.toSeconds()));
            annotations.put(PODS, String.join(",", pods));
            annotations.put(REVOKED, String.join(",", revoked));
        }
        if (!guarded.isEmpty()) {
            annotations.put(GUARDED_RENEWAL, renewal(lease));
            annotations.put(GUARDED, String.join(",", guarded));
        }
        if (restored) {
            annotations.put(RESTORED_RENEWAL, renewal(lease));
        }
        lease.getMetadata().setAnnotations(annotations);
    }

    static String renewal(Lease lease) {
        return lease.getSpec() == null || lease.getSpec().getRenewTime() == null
                ? "never"
                : Long.toString(lease.getSpec().getRenewTime().toInstant().toEpochMilli());
    }

    private static SortedSet<String> uids(Lease lease, String key) {
        var uids = new TreeSet<>(List.of(annotation(lease, key).split(",", -1)));
        uids.remove("");
        return uids;
    }

    static String annotation(Lease lease, String key) {
        Map<String, String> annotations = lease.getMetadata().getAnnotations();
        return annotations == null ? "" : annotations.getOrDefault(key, "");
    }
}
