package io.trireme.operations.status;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Whether a server can be stopped without an outage, and one sentence on why. Pure. */
record StopAdvice(boolean safe, String reason) {
    /** Two periods of a watch. A silent server counts as reachable for longer than this. */
    private static final Duration REPORT_AGE_MAX = Duration.ofSeconds(2);

    private static final String UNCONFIRMED =
            "The other servers have not confirmed a quorum without it.";

    /**
     * The advice for an operator.
     *
     * @param operation the summary of a running operation, which may stop a server at any moment
     */
    static StopAdvice of(ServerView server, ClusterView view, Optional<String> operation) {
        StopAdvice advice = of(server, view);
        if (!advice.safe()) {
            return advice;
        }
        if (operation.isPresent()) {
            return new StopAdvice(
                    false, "Wait: an operation is in progress (%s).".formatted(operation.get()));
        }
        return othersConfirmQuorum(server, view, REPORT_AGE_MAX)
                ? advice
                : new StopAdvice(false, UNCONFIRMED);
    }

    static String loading(String server) {
        return "the informers of " + server + " are still loading";
    }

    private static StopAdvice of(ServerView server, ClusterView view) {
        if (!view.hasQuorum()) {
            return new StopAdvice(false, "The cluster has no quorum.");
        }
        int remaining = view.healthyVoters() - (server.votes() && view.isHealthy(server) ? 1 : 0);
        if (remaining < view.needed()) {
            return new StopAdvice(
                    false,
                    view.voters() == 1
                            ? "It is the only voting member."
                            : "Without it, %d of %d voting members are healthy, and a quorum is %d."
                                            .formatted(remaining, view.voters(), view.needed())
                                    + causesOfOthers(server, view));
        }
        List<String> activities =
                view.leader()
                        .flatMap(ServerView::raft)
                        .map(ServerReport.Raft::activities)
                        .orElse(List.of());
        if (!activities.isEmpty()) {
            return new StopAdvice(
                    false,
                    "Wait: a %s is in progress."
                            .formatted(activities.getFirst().replace('-', ' ')));
        }
        if (!server.isReachable()) {
            return new StopAdvice(true, "It is unreachable, and the others form a quorum.");
        }
        for (ServerView other : view.servers()) {
            if (!other.equals(server) && other.ready() && other.health().loading()) {
                return new StopAdvice(false, "Wait: " + loading(other.name()) + ".");
            }
        }
        var roles = new ArrayList<String>();
        view.leader().filter(server::equals).ifPresent(_ -> roles.add("store"));
        view.leases().stream()
                .filter(lease -> lease.lease().holder().equals(server.name()))
                .forEach(lease -> roles.add(lease.component()));
        return new StopAdvice(
                true,
                roles.isEmpty()
                        ? "It leads nothing, and the others form a quorum."
                        : "Leadership of the %s would move to another server."
                                .formatted(String.join(" and the ", roles)));
    }

    /**
     * Why an operation must not stop a server now. A server that is unhealthy itself only needs the
     * others to keep Raft's quorum: one bad change may have made several of them unready.
     *
     * @param ageMax of a report that proves that its server is alive
     */
    static Optional<String> findObstacle(ServerView server, ClusterView view, Duration ageMax) {
        boolean confirmed = othersConfirmQuorum(server, view, ageMax);
        StopAdvice advice = of(server, view);
        if (!advice.safe() && (view.isHealthy(server) || !confirmed)) {
            return Optional.of(advice.reason());
        }
        return confirmed ? Optional.empty() : Optional.of(UNCONFIRMED);
    }

    private static boolean othersConfirmQuorum(
            ServerView server, ClusterView view, Duration ageMax) {
        long current =
                view.reachable()
                        .filter(other -> !other.equals(server) && other.votes())
                        .filter(other ->
                                other.age().filter(age -> age.compareTo(ageMax) <= 0).isPresent())
                        .filter(other -> view.lag(other).orElse(0L) <= ClusterView.LAG_MAX_ENTRIES)
                        .count();
        return current >= view.needed();
    }

    private static String causesOfOthers(ServerView server, ClusterView view) {
        return view.servers().stream()
                .filter(other -> !other.equals(server))
                .flatMap(other ->
                        view
                                .findCause(other)
                                .map(cause -> " %s: %s.".formatted(other.name(), cause))
                                .stream())
                .collect(Collectors.joining());
    }
}
