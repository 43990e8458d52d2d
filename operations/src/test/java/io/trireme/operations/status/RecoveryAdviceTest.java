package io.trireme.operations.status;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

final class RecoveryAdviceTest {
    /** The commands for servers s1, s2, … in these Raft roles, as s1's machine shows them. */
    private static List<String> commands(String... roles) {
        return commands(MissingNode.getInstance(), roles);
    }

    private static List<String> commands(JsonNode cluster, String... roles) {
        var servers =
                IntStream.range(0, roles.length)
                        .mapToObj(i ->
                                roles[i].equals("down")
                                        ? TestDocument.silent(
                                                "s" + (i + 1), ServerStatus.State.DOWN, "")
                                        : TestDocument.up(
                                                "s" + (i + 1),
                                                roles[i],
                                                Duration.ZERO,
                                                3,
                                                Map.of()))
                        .toList();
        return RecoveryAdvice.find(
                        new ClusterStatus(servers, cluster, ""),
                        Optional.of("s1"),
                        arguments -> "trireme " + arguments)
                .orElse("")
                .lines()
                .filter(line -> line.startsWith(" "))
                .map(String::strip)
                .toList();
    }

    @Test
    void lostQuorumNamesTheRecoveryBeforeTheRestore() {
        assertEquals(
                List.of("trireme recover", "trireme init --restore URL --recovery-key FILE"),
                commands("follower", "down", "down"));
    }

    @Test
    void lostServerIsReplaced() {
        assertEquals(
                List.of(
                        "trireme store member remove s3",
                        "trireme token create --server --node s3"),
                commands("leader", "follower", "down"));
    }

    @Test
    void electionAmongAMajorityNeedsNoCommand() {
        assertEquals(List.of(), commands("candidate", "follower", "down"));
    }

    @Test
    void learnerCountsNeitherForNorAgainstAMajority() {
        var cluster =
                JsonMapper.shared().readTree("{\"servers\":[{\"name\":\"s3\",\"voter\":false}]}");

        assertEquals(
                "trireme recover", commands(cluster, "candidate", "down", "listener").getFirst());
        assertEquals(List.of(), commands(cluster, "candidate", "follower", "down", "down"));
    }
}
