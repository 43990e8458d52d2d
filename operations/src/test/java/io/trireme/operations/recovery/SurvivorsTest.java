package io.trireme.operations.recovery;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.config.admin.RejectedException;
import io.trireme.store.Members;
import io.trireme.store.ratis.membership.LogEnd;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

final class SurvivorsTest {
    private static final LogEnd OWN = new LogEnd(4, 100);

    /** One letter per member; a capital one is a learner. This server is "a". */
    private static Survivors of(String members, Map<String, LogEnd> logs, Optional<String> leader) {
        return new Survivors(
                "a",
                members.chars()
                        .mapToObj(name ->
                                new Members.Member(
                                        Character.toString(name),
                                        "host:1",
                                        Optional.empty(),
                                        Character.isUpperCase(name)))
                        .toList(),
                new TreeMap<>(logs),
                leader,
                Optional.empty());
    }

    private static void assertRejected(String reason, Executable check) {
        String message = assertThrows(RejectedException.class, check).getMessage();
        assertTrue(message.startsWith(reason), message);
    }

    @Test
    void stoppedServerThatWouldCompleteAQuorumIsRejected() {
        assertRejected(
                "a, b are enough for a quorum",
                of("abc", Map.of("b", OWN), Optional.empty())::requireNoQuorum);
    }

    @Test
    void minorityLearnersAndAStoppedOnlyServerAreNoQuorum() {
        assertDoesNotThrow(
                of("abcde", Map.of("a", OWN, "b", OWN), Optional.empty())::requireNoQuorum);
        assertDoesNotThrow(of("abcD", Map.of("D", OWN), Optional.empty())::requireNoQuorum);
        assertDoesNotThrow(of("a", Map.of(), Optional.empty())::requireNoQuorum);
    }

    @Test
    void secondRecoveryBesideARecoveredServerIsRejected() {
        assertRejected(
                "b leads a working cluster",
                of("abcde", Map.of("a", OWN), Optional.of("b"))::requireNoQuorum);
    }

    @Test
    void laterTermBeatsALongerLog() {
        assertRejected(
                "b has newer data",
                () ->
                        of("abcde", Map.of("b", new LogEnd(5, 90)), Optional.empty())
                                .requireNoneAheadOf(OWN));
        assertDoesNotThrow(() ->
                of("abcde", Map.of("b", new LogEnd(3, 200), "c", OWN), Optional.empty())
                        .requireNoneAheadOf(OWN));
    }

    @Test
    void serverThatHasReceivedNothingIsRejectedEvenAlone() {
        var alone =
                new Survivors(
                        "joining", List.of(), new TreeMap<>(), Optional.empty(), Optional.empty());

        var rejection =
                assertThrows(
                        RejectedException.class, () -> alone.requireNoneAheadOf(new LogEnd(0, -1)));

        assertTrue(rejection.getMessage().contains("has not received any"), rejection.getMessage());
    }
}
