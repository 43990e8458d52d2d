package io.trireme.operations.status;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.election.TakeoverCause;
import io.trireme.operations.status.ServerView.Contact;
import io.trireme.store.ratis.leader.LeaderHistory.Cause;
import io.trireme.store.ratis.leader.LeaderHistory.Ending;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

final class EventDetectorTest {
    private final TestView cluster = new TestView();
    private final EventDetector detector = new EventDetector();
    private Optional<Ending> ending = Optional.empty();

    @BeforeEach
    void seeAHealthyCluster() {
        cluster.lease("s2", -30);
        assertEquals(List.of(), events());
        cluster.pass(1_000);
    }

    private List<String> events() {
        return detector.observe(cluster.view(), ending).stream()
                .map(event ->
                        "%s %s %s>%s%s"
                                .formatted(
                                        event.type(),
                                        event.cause(),
                                        event.subject().from().orElse(""),
                                        event.subject().to().orElse(""),
                                        event.shared() ? " shared" : ""))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "s2, TRANSFER, 500, transfer",
        "s2, PROCESS_EXIT, 500, process-died",
        "s3, PROCESS_EXIT, 500, leader-silent",
        "s2, TRANSFER, -500, leader-silent"
    })
    void winnerRecordsHowThePreviousTermEnded(String of, Cause cause, long millis, String code) {
        ending = Optional.of(new Ending(of, cause, Duration.ofMillis(millis).toNanos()));
        cluster.elect("s1");

        assertEquals(List.of("election " + code + " s2>s1 shared"), events());
        assertEquals(List.of(), events());
    }

    @Test
    void othersRecordOnlyAWinnerThatIsNoServer() {
        cluster.elect("s3");
        cluster.lease("", 1);
        cluster.lease("s3", 2);
        assertEquals(List.of(), events());

        cluster.lease("", 3);
        cluster.lease("external", 4);
        assertEquals(List.of("takeover lease-released s3>external"), events());
    }

    @ParameterizedTest
    @CsvSource({
        "EXITED, 0, process-died",
        "SILENT, 1000, leader-silent",
        ", 7000, lease-expired",
        ", 6999, unknown"
    })
    void takeoverNamesWhatBecameOfTheHolder(TakeoverCause cause, long wait, String code) {
        cluster.pass(wait);
        cluster.lease("s1", 9, Optional.ofNullable(cause));

        assertEquals(List.of("takeover " + code + " s2>s1 shared"), events());
        cluster.pass(1_000);
        cluster.lease("s1", 9, Optional.ofNullable(cause));
        assertEquals(List.of(), events());
    }

    @ParameterizedTest
    @CsvSource({
        "false, , 6000, term-lost, it lost its term",
        "false, , 8000, lease-expired, its Lease expired",
        "false, EXITED, 0, process-died, its restart",
        "true, , 0, lease-released, it released the Lease"
    })
    void serverDoesNotTakeOverFromItself(
            boolean released, TakeoverCause cause, long wait, String code, String after) {
        cluster.leaseRole = "controller-manager";
        cluster.lease("s1", -20);
        cluster.pass(wait);
        if (released) {
            cluster.lease("", 8);
        }
        cluster.lease("s1", 9, Optional.ofNullable(cause));

        assertEquals(
                List.of(
                        "%s: s1 became the leader of the controller manager again after %s."
                                .formatted(code, after)),
                detector.observe(cluster.view(), ending).stream()
                        .map(event -> event.cause() + ": " + event.message())
                        .toList());
    }

    @Test
    void outageIsRecordedOnceFromStartToEnd() {
        cluster.leader = Optional.empty();
        cluster.contactAge = Optional.of(Duration.ofSeconds(3));
        cluster.server("s2").contact = Contact.SILENT;
        cluster.server("s3").contact = Contact.REFUSED;
        cluster.server("s3").age = Duration.ofSeconds(60);
        assertEquals(
                List.of(
                        "server-unreachable no-response >s2",
                        "server-unreachable connection-refused >s3",
                        "quorum-lost majority-unreachable >"),
                events());
        assertEquals(List.of(), events());

        cluster.server("s3").contact = Contact.REACHABLE;
        cluster.server("s3").uptime = Duration.ofSeconds(2);
        cluster.contactAge = Optional.of(Duration.ZERO);
        cluster.elect("s1");
        assertEquals(
                List.of(
                        "server-reachable restarted >s3",
                        "election quorum-restored s2>s1 shared",
                        "quorum-restored majority-reachable >"),
                events());
    }

    @Test
    void leaderRecordsChangesOfMembers() {
        cluster.server("s5").learner = true;
        assertEquals(List.of(), events());
        cluster.elect("s1");
        var _ = events();

        cluster.server("s4").learner = true;
        cluster.server("s5").learner = false;
        cluster.servers.remove("s3");

        assertEquals(
                List.of(
                        "membership member-added >s4 shared",
                        "membership member-promoted >s5 shared",
                        "membership member-removed s3> shared"),
                events());
    }
}
