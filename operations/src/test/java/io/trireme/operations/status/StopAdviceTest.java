package io.trireme.operations.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.operations.status.ServerView.Contact;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The check before an operation stops a server. */
final class StopAdviceTest {
    private final TestView cluster = new TestView();

    private Optional<String> obstacle(String server) {
        ClusterView view = cluster.view();
        return StopAdvice.findObstacle(
                view.find(server).orElseThrow(), view, Duration.ofSeconds(1));
    }

    private void assertHeld(String server, String reason) {
        String found = obstacle(server).orElseThrow();
        assertTrue(found.contains(reason), found);
    }

    @Test
    void anyServerOfAHealthyClusterMayStop() {
        cluster.servers.keySet().forEach(name -> assertEquals(Optional.empty(), obstacle(name)));
    }

    @Test
    void whileOneServerIsDownOnlyThatOneMayRestart() {
        cluster.server("s3").contact = Contact.REFUSED;

        assertHeld("s1", "a quorum is 2");
        assertEquals(Optional.empty(), obstacle("s3"));
    }

    @Test
    void serverThatHasJustFallenSilentDoesNotCount() {
        cluster.server("s3").age = Duration.ofMillis(1_200);

        assertHeld("s1", "have not confirmed a quorum");
    }

    @Test
    void serverThatLagsOrDoesNotVoteDoesNotCount() {
        cluster.server("s3").index = 1;
        assertHeld("s1", "a quorum is 2");

        cluster.server("s3").index = 1_000;
        cluster.server("s3").learner = true;
        assertHeld("s1", "a quorum is 2");
    }

    @Test
    void loadingInformersAndAMembershipChangeHoldAStop() {
        cluster.server("s3").health = new HealthFindings(Map.of(), true, Map.of());
        assertHeld("s1", "informers of s3");

        cluster.server("s2").activities = List.of("membership-change");
        assertHeld("s1", "membership change");
    }

    @Test
    void unreadyServerMayRestartWhileTheOthersKeepRaftsQuorum() {
        cluster.server("s1").notReady = "a bad setting";
        cluster.server("s3").notReady = "a bad setting";

        assertEquals(Optional.empty(), obstacle("s3"));
        assertHeld("s2", "a quorum is 2");

        cluster.server("s2").contact = Contact.SILENT;
        assertTrue(obstacle("s3").isPresent());
    }
}
