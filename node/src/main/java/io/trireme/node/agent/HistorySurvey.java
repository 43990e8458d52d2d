package io.trireme.node.agent;

import io.trireme.api.timeline.TimelineReport;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiTransport;
import io.trireme.client.ApiUnreachableException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * A comparison of the node's position with several servers, over connections of its own. For one
 * thread.
 */
final class HistorySurvey {
    private static final Logger log = LoggerFactory.getLogger(HistorySurvey.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** By server, the problem that was logged last. */
    private final Map<URI, String> logged = new ConcurrentHashMap<>();

    private final String nodeName;

    HistorySurvey(String nodeName) {
        this.nodeName = nodeName;
    }

    /** Returns the reports that arrive in time, and logs each new reason not to use a server. */
    List<HistoryPlan.Offer> run(
            List<URI> servers, Function<URI, ApiTransport> connector, HistoryPlan plan)
            throws InterruptedException {
        logged.keySet().retainAll(servers);
        return gather(
                servers.stream()
                        .<Callable<Optional<HistoryPlan.Offer>>>map(
                                server -> () -> ask(server, connector, plan))
                        .toList());
    }

    private Optional<HistoryPlan.Offer> ask(
            URI server, Function<URI, ApiTransport> connector, HistoryPlan plan)
            throws InterruptedException {
        try (var transport = connector.apply(server)) {
            ApiResponse response = transport.call(plan.own().comparison());
            if (response.status() == 401) {
                report(
                        server,
                        "it rejects the node's certificate; repeat `trireme join` here with a new token");
            }
            Optional<TimelineReport> report = TimelineReport.parse(response.body());
            if (report.isEmpty()) {
                return Optional.empty();
            }
            ApiResponse ready = transport.call(ApiCall.get("/readyz"));
            ApiResponse node =
                    ready.success()
                            ? transport.call(ApiCall.get("/api/v1/nodes/" + nodeName))
                            : ready;
            boolean lacksNode = node.status() == 404;
            var offer =
                    new HistoryPlan.Offer(
                            server, node.success() || lacksNode, lacksNode, report.get());
            plan.findDifference(offer)
                    .ifPresentOrElse(
                            problem -> report(server, problem), () -> logged.remove(server));
            return Optional.of(offer);
        }
    }

    private void report(URI server, String problem) {
        if (!problem.equals(logged.put(server, problem))) {
            log.atWarn()
                    .addKeyValue("server", server)
                    .addKeyValue("reason", problem)
                    .log("a server does not continue this node's history");
        }
    }

    /**
     * Runs calls side by side, so that a silent server delays none. The balancer reports such a
     * server.
     */
    static <T> List<T> gather(List<Callable<Optional<T>>> calls) throws InterruptedException {
        var results = new ArrayList<T>();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var call : threads.invokeAll(calls, TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
                if (call.state() == Future.State.SUCCESS) {
                    call.resultNow().ifPresent(results::add);
                } else if (call.state() == Future.State.FAILED
                        && !(call.exceptionNow() instanceof ApiUnreachableException)) {
                    log.atWarn()
                            .setCause(call.exceptionNow())
                            .log("cannot read a server's history");
                }
            }
        }
        return results;
    }
}
