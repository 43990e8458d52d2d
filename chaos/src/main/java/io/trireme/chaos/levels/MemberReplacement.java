package io.trireme.chaos.levels;

import io.trireme.chaos.report.CheckResult;
import io.trireme.chaos.scenario.Scenario;
import io.trireme.chaos.scenario.ScenarioContext;
import io.trireme.chaos.targets.Action;
import io.trireme.chaos.targets.ClusterApi;
import io.trireme.chaos.targets.NotRunException;
import io.trireme.chaos.targets.Role;
import io.trireme.chaos.targets.Target;
import io.trireme.client.ApiUnreachableException;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/**
 * Level 6: the store's leader is removed and joins again without its data. The checks of the
 * history then read every counter from it.
 */
final class MemberReplacement implements Scenario {
    private static final Duration POLL = Duration.ofMillis(200);

    @Override
    public String name() {
        return "replace-member";
    }

    @Override
    public OptionalInt level() {
        return OptionalInt.of(6);
    }

    @Override
    public String description() {
        return "Removes the store's leader, and adds it again with an empty data directory.";
    }

    @Override
    public List<Action> actions() {
        return List.of(Action.REPLACE_MEMBER);
    }

    @Override
    public Optional<String> needs(Target target) {
        return Scenario.threeServers(target);
    }

    @Override
    public void run(ScenarioContext context) throws IOException, InterruptedException {
        String server = context.leader(Role.STORE);
        var removal = new FutureTask<>(() -> awaitRemoval(context, server));
        Thread.ofVirtual().name("member-poll").start(removal);
        try {
            context.maintain(
                    "replace the leader of the store",
                    server,
                    () -> {
                        context.target().perform(Action.REPLACE_MEMBER, server);
                        if (!removal.isDone()) {
                            throw new NotRunException(
                                    "the replacement had no visible effect: "
                                            + server
                                            + " stayed a member");
                        }
                    });
            String summary =
                    "%s went on without %s, which is a voter again"
                            .formatted(String.join(" and ", removal.get()), server);
            context.check(new CheckResult("membership", summary, List.of()));
        } catch (ExecutionException e) {
            throw new NotRunException("cannot read the members: " + e.getCause().getMessage(), e);
        } finally {
            removal.cancel(true);
        }
    }

    /** Returns the members that are left. */
    private static List<String> awaitRemoval(ScenarioContext context, String server)
            throws InterruptedException {
        while (true) {
            try {
                List<String> members =
                        ClusterApi.read(context.api(), ClusterApi.MEMBERS)
                                .required("members")
                                .valueStream()
                                .map(member -> member.required("name").asString())
                                .toList();
                if (!members.isEmpty() && !members.contains(server)) {
                    return members;
                }
            } catch (ApiUnreachableException _) {
                // The workload measures outages; this only has to see the removal once.
            }
            Thread.sleep(POLL);
        }
    }
}
