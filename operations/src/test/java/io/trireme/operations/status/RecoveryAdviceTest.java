package io.trireme.operations.status;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.json.JsonMapper;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

final class RecoveryAdviceTest {
    /** The commands for servers s1, s2, … in these Raft roles, as s1's machine shows them. */
    private static List<String> commands(String... roles) {
        return commands(Availability.NONE, roles);
    }

    private static List<String> commands(Availability cluster, String... roles) {
        var servers =
                IntStream.range(0, roles.length)
                        .mapToObj(i ->
                                new ServerStatus(
                                        "s" + (i + 1),
                                        Optional.empty(),
                                        "host:1",
                                        false,
                                        "",
                                        Optional.of(roles[i])
                                                .filter(role -> !role.equals("down"))
                                                .map(role ->
                                                        new ServerStatus.Raft(
                                                                role,
                                                                1,
                                                                "",
                                                                Duration.ZERO,
                                                                1,
                                                                0,
                                                                1,
                                                                false)),
                                        new TreeMap<>()))
                        .toList();
        return RecoveryAdvice.find(
                        new ClusterStatus(servers, new TreeMap<>(), cluster),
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
                new Availability(
                        JsonMapper.shared()
                                .readTree("{\"servers\":[{\"name\":\"s3\",\"voter\":false}]}"),
                        Optional.empty(),
                        "");

        assertEquals(
                "trireme recover", commands(cluster, "candidate", "down", "listener").getFirst());
        assertEquals(List.of(), commands(cluster, "candidate", "follower", "down", "down"));
    }
}
