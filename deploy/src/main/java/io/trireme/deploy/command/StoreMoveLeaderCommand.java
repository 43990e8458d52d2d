package io.trireme.deploy.command;

import io.trireme.deploy.command.EtcdEndpoints.Question;
import io.trireme.deploy.config.ConfigException;
import io.trireme.store.etcd.MembersClient;
import io.trireme.store.etcd.MembersClient.Listed;
import io.trireme.store.etcd.MembersClient.Standing;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/** Hands the leadership of a running cluster's store to another member. */
@Command(
        name = "move-leader",
        description = {
            "Transfers the store's Raft leadership to another server.",
            "Use it before maintenance on the leader; a graceful shutdown does it automatically.",
            "The controller manager and the scheduler keep their own leaders."
        },
        mixinStandardHelpOptions = true)
public final class StoreMoveLeaderCommand implements Callable<Integer> {
    /** This command's own first connection takes seconds on a busy machine. */
    private static final Duration LOOK_LIMIT = Duration.ofSeconds(15);

    /** More than the leader itself waits for its successor. */
    private static final Duration LIMIT = Duration.ofSeconds(30);

    @Spec private CommandSpec spec;
    @Mixin private ClusterTarget cluster;
    @Mixin private JsonReport report;
    @Mixin private TimeoutOption timeout;

    @Parameters(
            paramLabel = "NAME",
            arity = "0..1",
            description =
                    "the new leader (default: the reachable follower with the most"
                            + " up-to-date log)")
    private String name;

    @Option(names = "--dry-run", description = "print what would be done, and exit")
    private boolean dryRun;

    @Override
    public Integer call() throws IOException {
        return report.of(this::run);
    }

    private int run(ObjectNode result) throws IOException {
        PrintWriter out = spec.commandLine().getOut();
        EtcdEndpoints doors = cluster.doors();
        List<Standing> standings =
                doors.answers(within(timeout.orElse(LOOK_LIMIT), MembersClient::standing));
        List<Listed> members =
                doors.firstAnswer(within(timeout.orElse(LOOK_LIMIT), MembersClient::list));
        var move =
                LeaderMove.plan(
                        members, leader(members, standings), standings, Optional.ofNullable(name));
        String leader = move.leader().member().id();
        String successor = move.successor().member().id();
        result.put("dryRun", dryRun).put("previousLeader", leader).put("leader", successor);
        if (successor.equals(leader)) {
            out.println(leader + " is already the Raft leader.");
            return 0;
        }
        EtcdEndpoints leading =
                doors.only(leader)
                        .orElseThrow(
                                () ->
                                        new ConfigException(
                                                leader
                                                        + " is the Raft leader, but etcd-members has no address for it; run"
                                                        + " this command on "
                                                        + leader));
        out.printf("%s will transfer Raft leadership to %s.%n", leader, successor);
        out.printf("Reads and writes pause briefly until %s is the leader.%n", successor);
        if (dryRun) {
            out.println("Nothing was changed (--dry-run).");
            return 0;
        }
        leading.firstAnswer(
                within(
                        timeout.orElse(LIMIT),
                        client -> {
                            client.moveLeader(move.successor().number());
                            return successor;
                        }));
        out.println(successor + " is the Raft leader.");
        return 0;
    }

    /** As those say that know the latest term. */
    private static Listed leader(List<Listed> members, List<Standing> standings)
            throws IOException {
        return standings.stream()
                .filter(one -> one.leader() != 0)
                .max(Comparator.comparingLong(Standing::term))
                .flatMap(
                        known ->
                                members.stream()
                                        .filter(one -> one.number() == known.leader())
                                        .findFirst())
                .orElseThrow(() -> new IOException("the store has no leader now; try again"));
    }

    /** What is asked of a member. */
    private interface Ask<T> {
        T of(MembersClient client) throws IOException;
    }

    private static <T> Question<T> within(Duration limit, Ask<T> ask) {
        return (door, tls) -> {
            try (var client = MembersClient.open(door, tls, limit)) {
                return ask.of(client);
            }
        };
    }
}
