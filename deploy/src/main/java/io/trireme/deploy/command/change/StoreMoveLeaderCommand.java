package io.trireme.deploy.command.change;

import io.trireme.config.admin.AdminClient;
import io.trireme.deploy.command.ClusterTarget;
import io.trireme.deploy.command.ProgressDisplay;
import io.trireme.deploy.command.ServerResponses;
import io.trireme.deploy.command.TimeoutOption;
import io.trireme.operations.members.MemberRoutes;
import io.trireme.operations.members.StoreMember;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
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

    @Spec private CommandSpec spec;
    @Mixin private ClusterTarget cluster;
    @Mixin private ProgressDisplay display;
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
    public Integer call() throws IOException, InterruptedException {
        try (var client = cluster.client(timeout.orElse(StoreMemberCommand.TIMEOUT))) {
            return display.reporting(result -> run(client, result));
        }
    }

    private int run(AdminClient client, ObjectNode result)
            throws IOException, InterruptedException {
        PrintWriter out = spec.commandLine().getOut();
        List<StoreMember> members = StoreMemberCommand.members(client);
        Optional<String> leading = Optional.empty();
        var applied = new TreeMap<String, Long>();
        for (JsonNode member : client.get("/trireme/v1/members", JsonNode.class).path("members")) {
            if (member.path("reachable").asBoolean(false)) {
                applied.put(member.path("name").asString(), member.path("index").asLong(0));
            }
            if (member.path("role").asString("").equals("leader")) {
                leading = Optional.of(member.path("name").asString());
            }
        }
        String leader =
                leading.orElseThrow(
                        () -> new IOException("the store has no leader now; try again"));
        String successor =
                LeaderMove.plan(members, leader, applied, Optional.ofNullable(name)).successor();
        result.put("dryRun", dryRun).put("previousLeader", leader).put("leader", successor);
        if (successor.equals(leader)) {
            out.println(leader + " is already the Raft leader.");
            return 0;
        }
        cluster.announce();
        out.printf("%s will transfer Raft leadership to %s.%n", leader, successor);
        out.printf("Reads and writes pause briefly until %s is the leader.%n", successor);
        if (dryRun) {
            out.println("Nothing was changed (--dry-run).");
            return 0;
        }
        var move = AdminClient.jsonPost(MemberRoutes.LEADER, new MemberRoutes.Successor(successor));
        var _ = ServerResponses.send(client, leader, move, MemberRoutes.Successor.class);
        out.println(successor + " is the Raft leader.");
        return 0;
    }
}
