package io.trireme.operations.status;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The commands that bring a cluster back from the servers that {@code status} cannot reach. Pure.
 */
public final class RecoveryAdvice {
    private static final String RESTORE =
            """
            If no server has its data, restore the off-site archive or a backup directory on an empty machine:
                trireme init --restore URL --recovery-key FILE
            """;

    private RecoveryAdvice() {}

    /**
     * Returns nothing if all servers respond and have data.
     *
     * @param self the server on whose machine the command runs, if any
     * @param hint completes the arguments of a command for the same cluster
     */
    public static Optional<String> find(
            ClusterStatus status, Optional<String> self, UnaryOperator<String> hint) {
        List<String> silent =
                status.servers().stream()
                        .filter(server -> server.raft().isEmpty())
                        .map(ServerStatus::name)
                        .toList();
        List<String> empty = status.hasQuorum() ? List.of() : withoutData(status);
        if (silent.isEmpty() && empty.isEmpty()) {
            return Optional.empty();
        }
        String start = start(silent) + mount(empty);
        if (status.hasQuorum()) {
            return Optional.of(
                    self.filter(silent::contains).isPresent()
                            ? rejoin(self.get(), status.raftLeader().orElseThrow().name())
                            : replace(silent.getFirst(), hint));
        }
        if (status.servers().size() == 1) {
            return Optional.of(
                    "Start " + status.servers().getFirst().name() + " if you can.\n" + RESTORE);
        }
        List<String> voters =
                status.servers().stream()
                        .map(ServerStatus::name)
                        .filter(name -> status.member(name).path("voter").asBoolean(true))
                        .toList();
        long lost =
                voters.stream()
                        .filter(name -> silent.contains(name) || empty.contains(name))
                        .count();
        if (2 * lost < voters.size()) {
            return Optional.of(start);
        }
        return Optional.of(
                start
                        + """
                        If too many are lost for good, run this on one server that still has its data. It says what may be lost, and asks first:
                            trireme recover
                        If all servers have new addresses, add --address with that server's new one.
                        """
                        + RESTORE);
    }

    /**
     * A server that has lost its disk responds, but cannot vote. In a new cluster none has data.
     */
    private static List<String> withoutData(ClusterStatus status) {
        if (status.servers().stream()
                .flatMap(server -> server.raft().stream())
                .noneMatch(raft -> raft.term() > 0)) {
            return List.of();
        }
        return status.servers().stream()
                .filter(server ->
                        server.raft()
                                .filter(raft -> raft.term() <= 0 && raft.appliedIndex() <= 0)
                                .isPresent())
                .map(ServerStatus::name)
                .toList();
    }

    private static String start(List<String> silent) {
        return silent.isEmpty()
                ? ""
                : "Start %s if you can; on a server, `trireme status` shows why it has stopped.\n"
                        .formatted(String.join(", ", silent));
    }

    private static String mount(List<String> empty) {
        return empty.isEmpty()
                ? ""
                : "There is no data on %s; mount any missing disk, and restart that server.\n"
                        .formatted(String.join(", ", empty));
    }

    private static String replace(String lost, UnaryOperator<String> hint) {
        return """
        If %s is lost for good, run these here, and the printed join command on its replacement:
            %s
            %s
        """
                .formatted(
                        lost,
                        hint.apply("store member remove " + lost),
                        hint.apply("token create --server --node " + lost));
    }

    private static String rejoin(String self, String leader) {
        return """
        The cluster works without this server. If it cannot start, run these on %2$s:
            trireme store member remove %1$s    # if `trireme status` lists it there
            trireme token create --server --node %1$s
        Then run `trireme leave --force` here, which sets its data aside, and the printed join command.
        If you have its join command from `trireme recover`, you need nothing on %2$s.
        """
                .formatted(self, leader);
    }
}
