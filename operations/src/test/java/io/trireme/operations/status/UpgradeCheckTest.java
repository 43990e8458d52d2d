package io.trireme.operations.status;

import static io.trireme.operations.status.TestDocument.fields;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.config.admin.RejectedException;
import io.trireme.operations.status.ServerView.Contact;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;

/** The advice on stopping a server, as the console and {@code upgrade check} get it. */
final class UpgradeCheckTest {
    private final TestView cluster = TestView.healthy();
    private final TestDocument served = new TestDocument(cluster);

    private UpgradeCheck check(String server) {
        return UpgradeCheck.of(server, served.status());
    }

    private String stop() {
        return fields(served.json().path("stop"), "answer", "title", "detail");
    }

    @Test
    void anyServerOfAHealthyClusterMayStop() {
        assertEquals("any Yes, any one Then check here again before the next.", stop());
        assertEquals(new UpgradeCheck("s3", List.of(), List.of()), check("s3"));
        assertTrue(check("s2").notes().getFirst().startsWith("s2 is the Raft leader"));
    }

    @Test
    void aServerThatIsDownMayBeStoppedButNoOther() {
        cluster.server("s3").contact = Contact.REFUSED;

        assertTrue(check("s3").safe());
        assertEquals(
                List.of("Without it, 1 of 3 voting members are healthy, and a quorum is 2."),
                check("s2").problems());
        assertEquals("none No Bring back s3 first.", stop());
    }

    @Test
    void onlyTheMemberThatLagsMayStop() {
        cluster.server("s3").index = 500;

        assertFalse(check("s1").safe());
        assertTrue(stop().startsWith("some Only s3 Not s1. Without it"), stop());
    }

    @Test
    void aLearnerIsNoPartOfTheQuorum() {
        cluster.server("s3").learner = true;

        assertFalse(check("s2").safe());
        assertTrue(check("s3").safe());
    }

    @Test
    void aSnapshotTransferMustFinishFirst() {
        cluster.server("s2").activities = List.of("snapshot-transfer");

        assertEquals(List.of("Wait: a snapshot transfer is in progress."), check("s1").problems());
    }

    @Test
    void noServerMayStopWhileAnOperationRuns() {
        served.operate(false);

        assertEquals("none No Wait: an operation is in progress (Restart of s3).", stop());
        assertFalse(check("s1").safe());
    }

    @Test
    void aPausedOperationHoldsNoServer() {
        served.operate(true);

        assertTrue(check("s1").safe());
    }

    @Test
    void anOldReportConfirmsNoQuorum() {
        cluster.server("s3").age = Duration.ofSeconds(4);

        assertEquals(
                List.of("The other servers have not confirmed a quorum without it."),
                check("s1").problems());
        assertTrue(check("s3").safe());
    }

    @Test
    void nothingIsSafeWithoutAQuorumOrAVerdict() {
        assertFalse(UpgradeCheck.of("s1", served.statusWithoutDocument()).safe());

        served.loseQuorum(Duration.ofSeconds(30));

        assertTrue(check("s1").problems().getFirst().startsWith("Unavailable: "));
    }

    @Test
    void aMemberBeforeTheOldestSupportedReleaseBlocksTheUpgrade() {
        cluster.server("s3").release = "0.3.0";

        assertEquals(
                List.of(
                        "s3 runs a release before 0.4.0, and a rolling upgrade starts from 0.4.0. Upgrade the cluster to 0.4.0 first, with the command of that release."),
                check("s1").problems());

        cluster.server("s3").release = "0.10.0";
        assertTrue(check("s1").safe());

        cluster.server("s2").version = 0;
        assertTrue(
                UpgradeCheck.tooOld(served.statusWithoutDocument())
                        .getFirst()
                        .startsWith("s2 runs"));
    }

    @Test
    void aStrangerIsRejected() {
        var e = assertThrows(RejectedException.class, () -> check("s9"));

        assertEquals("s9 is not a member; the members are [s1, s2, s3]", e.getMessage());
    }
}
