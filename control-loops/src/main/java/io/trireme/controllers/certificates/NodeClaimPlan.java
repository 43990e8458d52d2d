package io.trireme.controllers.certificates;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeStatus;
import io.fabric8.kubernetes.api.model.NodeSystemInfo;
import io.trireme.api.nodeclaim.NodeClaim;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The decisions about one node name. A claim goes through these states:
 *
 * <pre>
 * free --certificate signed--> held --Node registered--> bound --Node deleted--> free
 * </pre>
 *
 * A name without a Node goes to the last machine that asks, which revokes the others' certificates.
 * So an interrupted join can be repeated, and nobody can reserve a name unseen. A claim that has
 * been free for an hour is {@linkplain ClaimCompaction compacted}.
 *
 * @param nodeUid empty if there is no Node
 * @param kubeletVersion empty if no kubelet has reported on the Node
 */
record NodeClaimPlan(NodeClaim stored, String nodeUid, String kubeletVersion, Instant now) {
    /** Ends the version of an agent's kubelet, but not that of a hollow node or a stock kubelet. */
    private static final String AGENT_VERSION = "+trireme";

    private static final Duration COMPACTION_DELAY = Duration.ofHours(1);

    static NodeClaimPlan of(Optional<ConfigMap> claim, Optional<Node> node, Instant now) {
        return of(
                claim.map(ConfigMap::getData)
                        .map(data -> NodeClaim.parse(key -> data.getOrDefault(key, "")))
                        .orElse(NodeClaim.NONE),
                node,
                now);
    }

    static NodeClaimPlan of(NodeClaim claim, Optional<Node> node, Instant now) {
        return new NodeClaimPlan(
                claim,
                node.map(one -> one.getMetadata().getUid()).orElse(""),
                node.map(Node::getStatus)
                        .map(NodeStatus::getNodeInfo)
                        .map(NodeSystemInfo::getKubeletVersion)
                        .orElse(""),
                now);
    }

    /** The claim, brought up to date with the Node. */
    NodeClaim current() {
        NodeClaim claim = stored;
        if (claim.hasLostNode(nodeUid)) {
            Instant last = max(claim.lastIssued(), issueTime());
            claim = new NodeClaim(last.plusSeconds(1), last, "", "");
        }
        if (nodeUid.isEmpty()) {
            return hasExpired(claim, now) ? NodeClaim.NONE : claim;
        }
        // An agent that has joined without a claim gets one.
        if (claim.nodeUid().isEmpty()
                && (claim.isHeld() || kubeletVersion.endsWith(AGENT_VERSION))) {
            return new NodeClaim(
                    claim.validFrom(),
                    max(claim.lastIssued(), issueTime(), claim.validFrom()),
                    nodeUid,
                    claim.requestUid());
        }
        return claim;
    }

    /** The time for which a claim without a Node is kept: until its certificates have expired. */
    Optional<Duration> findRetention() {
        return nodeUid.isEmpty() && !current().equals(NodeClaim.NONE)
                ? Optional.of(Duration.between(now, expiry(current())))
                : Optional.empty();
    }

    /** Whether the stored claim only revokes, and its name has been free for a while. */
    boolean isCompactable() {
        return nodeUid.isEmpty()
                && stored.nodeUid().isEmpty()
                && !stored.isHeld()
                && !hasExpired(stored, now)
                && now.isAfter(stored.validFrom().plus(COMPACTION_DELAY));
    }

    /** The time after which a claim without a Node may have expired or become compactable. */
    Optional<Duration> findNextCheck() {
        return findRetention().map(left -> Collections.min(List.of(left, COMPACTION_DELAY)));
    }

    /** The reason why a request must not be granted automatically. */
    Optional<String> findObjection(NodeClientRequest request) {
        if (isFromHolder(request)) {
            return Optional.empty();
        }
        if (request.renewal()) {
            return Optional.of(NodeClaim.revocation(request.node()).message());
        }
        // A replaced agent retries by itself, and must not revoke its replacement.
        if (!isFree()
                && request.mayTakeOver()
                && !request.shared()
                && request.credentialTime().isPresent()) {
            return Optional.of(
                    "another machine has replaced this one as node %s; to take the name back, delete agent/kubelet-client.pem in the agent's data directory and restart the agent"
                            .formatted(request.node()));
        }
        return isFree() || request.mayTakeOver()
                ? Optional.empty()
                : Optional.of(
                        "node "
                                + request.node()
                                + " exists, and this machine has not proven to be it; "
                                + NodeClaim.remedies(request.node()));
    }

    /** The claim with the request's certificate. */
    NodeClaim afterSigning(NodeClientRequest request) {
        NodeClaim claim = current();
        boolean newHolder =
                !isFromHolder(request)
                        && (isFree() || (request.mayTakeOver() && !request.shared()));
        Instant issued =
                max(
                        issueTime(),
                        claim.validFrom(),
                        claim.lastIssued().plusSeconds(newHolder ? 1 : 0));
        return new NodeClaim(
                newHolder ? issued : claim.validFrom(), issued, nodeUid, request.uid());
    }

    /**
     * The {@code notBefore} of that certificate. An earlier one from a fast clock does not delay
     * it.
     */
    Instant notBefore(NodeClaim signed) {
        return signed.lastIssued().isAfter(now)
                ? max(issueTime(), signed.validFrom())
                : signed.lastIssued();
    }

    private boolean isFromHolder(NodeClientRequest request) {
        return request.uid().equals(current().requestUid())
                || request.credentialTime().filter(time -> !current().revokes(time)).isPresent();
    }

    /** A Node that an operator has created in advance belongs to no machine yet. */
    private boolean isFree() {
        return nodeUid.isEmpty() || (kubeletVersion.isEmpty() && !current().isHeld());
    }

    private Instant issueTime() {
        return now.minus(SigningPlan.BACKDATE).truncatedTo(ChronoUnit.SECONDS);
    }

    /** Whether all certificates that the claim knows have expired. */
    static boolean hasExpired(NodeClaim claim, Instant now) {
        return !now.isBefore(expiry(claim));
    }

    private static Instant expiry(NodeClaim claim) {
        return claim.lastIssued().plus(SigningPlan.LIFETIME).plus(SigningPlan.BACKDATE);
    }

    private static Instant max(Instant... times) {
        return Collections.max(List.of(times));
    }
}
