package io.trireme.operations.status;

import io.trireme.config.report.Problem;
import io.trireme.store.StoreSpace;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** The conditions of the store that do no harm yet, and will unless an operator acts. Pure. */
final class StoreProblems {
    private static final double USAGE_WARNING = 0.8;
    private static final Duration REPAIR_WARNING = Duration.ofDays(1);

    private StoreProblems() {}

    static List<Problem> of(ClusterView view, StoreSpace space) {
        var problems = new ArrayList<Problem>();
        for (ServerView server : view.servers()) {
            server.currentDetails()
                    .flatMap(ServerReport.Details::lastRepair)
                    .filter(start -> start.plus(REPAIR_WARNING).isAfter(view.time()))
                    .ifPresent(start -> problems.add(repair(server.name(), start, view.time())));
            // A server that waits to be added knows only itself, and lists itself as a learner.
            if (view.voters() == 0) {
                problems.add(
                        Problem.warning(
                                "not-a-member",
                                server.name() + " is waiting to be added to the cluster",
                                "trireme store member add %s --peer %s"
                                        .formatted(server.name(), server.member().address())));
            } else if (!server.votes() && server.isReachable()) {
                problems.add(
                        Problem.warning(
                                "learner",
                                server.name() + " is a learner, and does not vote yet",
                                "trireme store member promote " + server.name()));
            }
        }
        if (view.servers().size() == 2 && view.voters() == 2 && view.hasQuorum()) {
            problems.add(
                    Problem.warning(
                            "two-servers",
                            "the loss of either of the two servers stops writes; join a third",
                            "trireme token create --server"));
        }
        if (space.alarms().isEmpty()
                && (double) space.inUseBytes() > USAGE_WARNING * (double) space.quotaBytes()) {
            problems.add(
                    Problem.warning(
                            "store-nearly-full",
                            "the store uses %d %% of its quota; delete objects, or raise it"
                                    .formatted(100 * space.inUseBytes() / space.quotaBytes()),
                            ServerProblems.RAISE_QUOTA));
        }
        return problems;
    }

    private static Problem repair(String server, Instant start, Instant now) {
        String message =
                "%s began a self-repair %s ago, because its data was damaged or lost; check its log and disk"
                        .formatted(server, Times.age(start, now));
        return Problem.warning("self-repair", message, Problem.SERVER_LOG).on(server);
    }
}
