package io.trireme.controllers.fence;

import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.trireme.client.lease.FenceDeclaration;

import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** The controller's part of a node's Lease: the revoked pods, and which of them had a guard. */
public final class Revocations {
    /** A node that returns drops its guards with its first renewal, but carries this along. */
    private static final String GUARDED = "trireme.io/fence-revoked-guarded";

    private Revocations() {}

    /** Revokes pods in a Lease that has expired. */
    public static void add(Lease lease, Collection<String> uids) {
        FenceDeclaration.of(lease).revoke(uids).writeTo(lease);
        lease.getMetadata().getAnnotations().put(GUARDED, String.join(",", guardedIn(lease)));
    }

    /** The revoked pods whose volumes the node has unstaged, or lost in a reset. */
    public static SortedSet<String> guardedIn(Lease lease) {
        FenceDeclaration declaration = FenceDeclaration.of(lease);
        var uids = new TreeSet<>(declaration.guarded());
        uids.addAll(
                List.of(
                        lease.getMetadata()
                                .getAnnotations()
                                .getOrDefault(GUARDED, "")
                                .split(",", -1)));
        uids.retainAll(declaration.revoked());
        return uids;
    }

    /** Takes the proofs out of a restored Lease. Its revocations wait for the next renewal. */
    public static void markRestored(Lease lease) {
        FenceDeclaration.of(lease).asRestored().writeTo(lease);
        lease.getMetadata().getAnnotations().remove(GUARDED);
    }
}
