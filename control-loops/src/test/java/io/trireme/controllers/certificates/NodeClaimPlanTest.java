package io.trireme.controllers.certificates;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.api.nodeclaim.NodeClaim;
import io.trireme.api.nodeclaim.RevokedNodes;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

final class NodeClaimPlanTest {
    private static final Instant JOINED = Instant.parse("2026-01-01T00:00:00Z");
    private static final Instant NOW = JOINED.plus(Duration.ofDays(10));
    private static final NodeClaim BOUND = new NodeClaim(JOINED, JOINED, "uid", "first");
    private static final String AGENT = "v1.36.2+trireme";

    private static NodeClientRequest join(String uid, boolean mayTakeOver) {
        return new NodeClientRequest(uid, "n", false, Optional.empty(), mayTakeOver, false);
    }

    @Test
    void storedFormatIsStable() {
        var data =
                Map.of(
                        "node",
                        "n",
                        "valid-from",
                        "2026-01-01T00:00:00Z",
                        "last-issued",
                        "2026-01-01T00:00:00Z",
                        "node-uid",
                        "uid",
                        "request-uid",
                        "first");
        assertEquals(data, BOUND.data("n"));
        assertEquals(BOUND, NodeClaim.parse(data::get));
        assertEquals(NodeClaim.NONE, NodeClaim.parse(_ -> "damaged"));
        assertTrue(NodeClaim.configMapName("n".repeat(253)).length() <= 253);
    }

    @Test
    void compactedFormatIsStable() {
        String text = "a 2026-01-01T00:00:00Z\nb.example 2026-01-11T00:00:00Z\n";

        var revoked = RevokedNodes.parse("damaged\n" + text);

        assertEquals(text, revoked.text());
        assertEquals(new NodeClaim(NOW, NOW.minusSeconds(1), "", ""), revoked.claim("b.example"));
        assertEquals(NodeClaim.NONE, revoked.claim("c"));
        assertEquals("trireme-revoked-nodes-10", RevokedNodes.configMapName("a"));
    }

    @Test
    void onlyARevokedClaimWithoutANodeIsCompacted() {
        var revoked = new NodeClaim(JOINED, JOINED.minusSeconds(1), "", "");

        assertTrue(new NodeClaimPlan(revoked, "", "", NOW).isCompactable());
        assertFalse(new NodeClaimPlan(revoked, "uid", "", NOW).isCompactable());
        assertFalse(new NodeClaimPlan(revoked, "", "", JOINED.plusSeconds(60)).isCompactable());
        assertFalse(new NodeClaimPlan(BOUND, "", "", NOW).isCompactable());
        assertFalse(
                new NodeClaimPlan(new NodeClaim(JOINED, JOINED, "", "joining"), "", "", NOW)
                        .isCompactable());
    }

    @Test
    void hollowNodesAndStockKubeletsKeepTheirNamesWithoutAClaim() {
        for (String version : List.of("v1.36.2-trireme.0.3.0", "v1.34.0")) {
            var plan = new NodeClaimPlan(NodeClaim.NONE, "uid", version, NOW);
            assertEquals(NodeClaim.NONE, plan.current());
            assertTrue(plan.findObjection(join("a", false)).isPresent());
        }
    }

    @Test
    void nodeCreatedInAdvanceGoesToTheFirstRequestEvenIfThatIsSignedTwice() {
        var plan = new NodeClaimPlan(NodeClaim.NONE, "uid", "", NOW);
        assertEquals(Optional.empty(), plan.findObjection(join("a", false)));
        var signed = new NodeClaimPlan(plan.afterSigning(join("a", false)), "uid", "", NOW);
        assertEquals(Optional.empty(), signed.findObjection(join("a", false)));
        assertEquals(signed.stored(), signed.afterSigning(join("a", false)));
        assertTrue(signed.findObjection(join("b", false)).isPresent());
    }

    @Test
    void takeoverRevokesEvenACertificateOfTheSameSecond() {
        var next =
                new NodeClaimPlan(BOUND, "uid", AGENT, JOINED.plus(SigningPlan.BACKDATE))
                        .afterSigning(join("a", true));
        assertEquals(new NodeClaim(JOINED.plusSeconds(1), JOINED.plusSeconds(1), "uid", "a"), next);
    }

    @Test
    void renewalKeepsTheOldCertificateAndFailsIfTheNodeIsDeletedMeanwhile() {
        var renewal =
                new NodeClientRequest(
                        "a", "n", true, Optional.of(NOW.minus(SigningPlan.BACKDATE)), false, false);
        assertFalse(
                new NodeClaimPlan(BOUND, "uid", AGENT, NOW).afterSigning(renewal).revokes(JOINED));
        assertTrue(new NodeClaimPlan(BOUND, "", "", NOW).findObjection(renewal).isPresent());
    }

    @Test
    void renewalIsJudgedByTheCertificateThatSentIt() {
        var request = TestRequests.request("kubelet-client", "kube-apiserver-client-kubelet");
        request.getMetadata().setUid("a");
        request.getMetadata().setCreationTimestamp(NOW.toString());
        request.getSpec().setUsername("system:node:n1");
        var plan = new NodeClaimPlan(BOUND, "uid", AGENT, NOW);
        BooleanSupplier denied =
                () ->
                        plan.findObjection(NodeClientRequest.find(request, "").orElseThrow())
                                .isPresent();
        assertFalse(denied.getAsBoolean(), "the CSR records no certificate");
        request.getSpec().setExtra(Map.of(NodeClaim.ISSUED_EXTRA, List.of(JOINED.toString())));
        assertFalse(denied.getAsBoolean());
        request.getSpec()
                .setExtra(
                        Map.of(NodeClaim.ISSUED_EXTRA, List.of(JOINED.minusSeconds(1).toString())));
        assertTrue(denied.getAsBoolean());
    }

    @Test
    void replacedAgentCannotRevokeItsReplacementWithItsToken() {
        var revoked = Optional.of(JOINED.minusSeconds(1));
        var replaced = new NodeClientRequest("a", "n", false, revoked, true, false);
        var besideKubelet = new NodeClientRequest("a", "n", false, revoked, true, true);
        var plan = new NodeClaimPlan(BOUND, "uid", AGENT, NOW);
        assertTrue(plan.findObjection(replaced).orElseThrow().contains("has replaced this one"));
        assertEquals(Optional.empty(), plan.findObjection(besideKubelet));
        assertEquals(Optional.empty(), plan.findObjection(join("b", true)));
        assertEquals(
                Optional.empty(), new NodeClaimPlan(BOUND, "", "", NOW).findObjection(replaced));
    }

    @Test
    void certificateRenewedAfterABackupIsValidUntilTheNodeIsDeleted() {
        Instant renewed = JOINED.plus(Duration.ofDays(5));
        assertFalse(new NodeClaimPlan(BOUND, "uid", AGENT, NOW).current().revokes(renewed));
        assertTrue(new NodeClaimPlan(BOUND, "", "", NOW).current().revokes(renewed));
    }

    @Test
    void recreatedNodeRevokesTheCertificatesOfItsPredecessor() {
        NodeClaim claim = new NodeClaimPlan(BOUND, "new", AGENT, NOW).current();
        assertTrue(claim.revokes(JOINED));
        assertFalse(claim.revokes(NOW));
        assertEquals("new", claim.nodeUid());
    }

    @Test
    void revocationIsKeptUntilTheCertificatesHaveExpired() {
        var deleted = new NodeClaimPlan(BOUND, "", "", NOW);
        assertEquals(Optional.of(Duration.ofDays(365)), deleted.findRetention());
        assertEquals(
                NodeClaim.NONE,
                new NodeClaimPlan(deleted.current(), "", "", NOW.plus(Duration.ofDays(365)))
                        .current());
    }

    @Test
    void holderOfACertificateFromAFastClockGetsOneThatIsValidNow() {
        Instant future = NOW.plus(Duration.ofDays(400));
        var plan =
                new NodeClaimPlan(new NodeClaim(JOINED, future, "uid", "first"), "uid", AGENT, NOW);

        var next =
                plan.afterSigning(
                        new NodeClientRequest("a", "n", false, Optional.of(future), false, false));

        assertEquals(NOW.minus(SigningPlan.BACKDATE), plan.notBefore(next));
        assertEquals(future, next.lastIssued());
    }
}
