package io.trireme.store.etcd;

import static io.grpc.Status.Code.FAILED_PRECONDITION;
import static io.grpc.Status.Code.UNKNOWN;
import static io.trireme.store.etcd.Refused.assertRefused;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.grpc.Status;
import io.trireme.store.LeadershipOutcome;
import io.trireme.store.MembershipOutcome;
import io.trireme.store.MembershipOutcome.Refusal;
import io.trireme.store.etcd.wire.MaintenanceGrpc;
import io.trireme.store.etcd.wire.MoveLeaderRequest;
import io.trireme.store.etcd.wire.StatusRequest;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.List;

/** The codes and words here are those of etcd's {@code api/v3rpc/rpctypes/error.go}. */
class EtcdErrorsTest {
    @ParameterizedTest
    @CsvSource({
        "NO_SUCH_MEMBER, NOT_FOUND, member not found",
        "MEMBER_EXISTS, FAILED_PRECONDITION, member ID already exist",
        "ADDRESS_IN_USE, FAILED_PRECONDITION, Peer URLs already exists",
        "NOT_A_LEARNER, FAILED_PRECONDITION, can only promote a learner member",
        "NOT_IN_SYNC, FAILED_PRECONDITION,"
                + " can only promote a learner member which is in sync with leader",
        "TOO_MANY_LEARNERS, FAILED_PRECONDITION, too many learner members in cluster",
        "NOT_ENOUGH_MEMBERS, FAILED_PRECONDITION,"
                + " re-configuration failed due to not enough started members",
        "UNHEALTHY, UNAVAILABLE, unhealthy cluster"
    })
    void aChangeOfMembersIsRefusedInEtcdsWords(Refusal refusal, Status.Code code, String words) {
        Status status = EtcdErrors.of(new MembershipOutcome.Refused(refusal, "ours")).getStatus();
        assertEquals(code, status.getCode());
        assertEquals("etcdserver: " + words, status.getDescription());
    }

    @Test
    void aRefusalThatEtcdHasNoWordsForIsSaidInOurs() {
        var refused = new MembershipOutcome.Refused(Refusal.NOT_WAITING, "nobody waits there");
        Status status = EtcdErrors.of(refused).getStatus();
        assertEquals(FAILED_PRECONDITION, status.getCode());
        assertEquals("trireme: nobody waits there", status.getDescription());
    }

    static List<Arguments> failedMoves() {
        return List.of(
                arguments(new LeadershipOutcome.NotLeader(), FAILED_PRECONDITION, "not leader"),
                arguments(
                        new LeadershipOutcome.NoSuchMember(),
                        FAILED_PRECONDITION,
                        "bad leader transferee"),
                // ErrTimeoutLeaderTransfer is not in that file, nor in togRPCError's table.
                arguments(
                        new LeadershipOutcome.NotTaken(),
                        UNKNOWN,
                        "request timed out, leader transfer took too long"));
    }

    @ParameterizedTest
    @MethodSource("failedMoves")
    void aMoveOfLeadershipFailsInEtcdsWords(
            LeadershipOutcome outcome, Status.Code code, String words) {
        try (var door = new InMemoryDoor()) {
            door.hindered().answerMoves(outcome);
            var maintenance = MaintenanceGrpc.newBlockingStub(door.channel());
            long member = maintenance.status(StatusRequest.getDefaultInstance()).getLeader();
            var move = MoveLeaderRequest.newBuilder().setTargetID(member).build();
            assertRefused(code, "etcdserver: " + words, () -> maintenance.moveLeader(move));
        }
    }
}
