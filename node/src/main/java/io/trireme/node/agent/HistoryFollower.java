package io.trireme.node.agent;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.names.NodeAgentNames;
import io.trireme.api.pem.ClusterTrust;
import io.trireme.api.timeline.TimelineReport;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiStream;
import io.trireme.client.ApiTransport;
import io.trireme.client.ApiUnreachableException;
import io.trireme.common.loop.BackgroundLoop;
import io.trireme.node.task.Deadline;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A loop that keeps the node on one history (docs/decisions/history.md). Every request carries the
 * node's position, and a server that does not continue it responds with 503, so the balancer leaves
 * it. The loop advances the position, and looks for a history that has replaced it.
 */
final class HistoryFollower implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(HistoryFollower.class);
    private static final Duration TICK = Duration.ofSeconds(2);
    private static final Duration POLL = Duration.ofSeconds(10);
    private static final Duration UNSUPPORTED_POLL = Duration.ofMinutes(1);
    private static final Duration SURVEY_PERIOD = Duration.ofSeconds(30);

    /** Longer than the interval of the balancer's health checks. */
    private static final Duration OUTAGE_MIN = Duration.ofSeconds(5);

    /**
     * An older position misses only a short rollback, and a new agent has no cache that it could
     * spoil.
     */
    private static final Duration SAVE_PERIOD = Duration.ofMinutes(5);

    private final DataDirectory directory;
    private final ApiServers servers;
    private final Consumer<String> restart;
    private final HistorySurvey survey;
    private Optional<BackgroundLoop> thread = Optional.empty();

    private volatile Optional<FollowedHistory> followed;
    private volatile Function<URI, ApiTransport> connector;
    private volatile Deadline lastReady = Deadline.now();
    private volatile Optional<URI> readyServer = Optional.empty();
    private volatile boolean wrote;

    /** Once set, this agent's caches belong to an abandoned history, and it sends nothing more. */
    private volatile boolean moved;

    // Owned by the thread.
    private Deadline nextPoll = Deadline.now();
    private Deadline nextSave = Deadline.now();
    private Deadline nextSurvey = Deadline.in(OUTAGE_MIN);
    private boolean supported = true;

    /**
     * @param restart receives the reason once another history is on disk
     */
    HistoryFollower(
            String nodeName, DataDirectory directory, ApiServers servers, Consumer<String> restart)
            throws IOException {
        this.directory = directory;
        this.servers = servers;
        this.restart = restart;
        this.survey = new HistorySurvey(nodeName);
        this.followed = directory.find(FollowedHistory.FILE, FollowedHistory::parse);
    }

    /** Returns the connector for the balancer. Surveys use the one that was given last. */
    Function<URI, ApiTransport> guard(Function<URI, ApiTransport> plain) {
        connector = plain;
        return server -> new PositionTransport(server, plain.apply(server));
    }

    void start(ApiTransport balancer) {
        thread = Optional.of(BackgroundLoop.restarting("history", () -> run(balancer)).start());
    }

    private void run(ApiTransport balancer) throws InterruptedException {
        while (!moved) {
            if (lastReady.elapsed().compareTo(OUTAGE_MIN) >= 0) {
                lookForReplacement(servers.recent());
            } else if (nextSurvey.passed()) {
                // The old servers may be back. A recovered server is not among their endpoints.
                nextSurvey = Deadline.in(SURVEY_PERIOD);
                lookForReplacement(
                        servers.recent().stream()
                                .filter(server ->
                                        !servers.isEndpoint(server)
                                                && !readyServer.equals(Optional.of(server)))
                                .toList());
            } else if (nextPoll.passed() || (wrote && supported)) {
                advance(balancer);
            }
            Thread.sleep(TICK);
        }
    }

    private void advance(ApiTransport balancer) throws InterruptedException {
        wrote = false;
        Callable<Optional<ApiResponse>> poll =
                () -> Optional.of(balancer.call(ApiCall.get(TimelineReport.PATH)));
        for (ApiResponse response : HistorySurvey.gather(List.of(poll))) {
            supported = response.status() != 403 && response.status() != 404;
            nextPoll = Deadline.in(supported ? POLL : UNSUPPORTED_POLL);
            TimelineReport.parse(response.body())
                    .ifPresent(report ->
                            followed =
                                    Optional.of(
                                            followed.orElse(FollowedHistory.of(report))
                                                    .moveTo(report)));
        }
        if (followed.isPresent() && nextSave.passed()) {
            nextSave = Deadline.in(SAVE_PERIOD);
            save(followed.orElseThrow());
        }
    }

    private void lookForReplacement(List<URI> candidates) throws InterruptedException {
        if (followed.isEmpty()) {
            return;
        }
        var plan = new HistoryPlan(followed.orElseThrow(), lastReady.elapsed());
        var chosen = plan.choose(survey.run(candidates, connector, plan));
        if (chosen.isPresent() && save(plan.own().moveTo(chosen.get().report()))) {
            moved = true;
            servers.keepForNextAgent(chosen.get().server());
            restart.accept(
                    plan.findDifference(chosen.get()).orElseThrow()
                            + "; the node follows that state, and stops the pods that are not in it");
        }
    }

    private boolean save(FollowedHistory history) {
        try {
            directory.write(FollowedHistory.FILE, history.bytes());
            return true;
        } catch (IOException e) {
            log.atWarn()
                    .addKeyValue("reason", e.toString())
                    .log("cannot store the node's position");
            return false;
        }
    }

    @Override
    public void close() {
        thread.ifPresent(Threads::stop);
        if (!moved) {
            followed.ifPresent(this::save);
        }
    }

    private final class PositionTransport implements ApiTransport {
        private static final ApiCall READY = ApiCall.get("/readyz");

        private final URI server;
        private final ApiTransport next;
        private volatile String checkedTrust = "";

        PositionTransport(URI server, ApiTransport next) {
            this.server = server;
            this.next = next;
        }

        @Override
        public ApiResponse call(ApiCall call) throws InterruptedException {
            ApiResponse response = next.call(withPosition(call));
            String path = call.pathAndQuery();
            if (path.equals(READY.pathAndQuery()) && response.status() < 500) {
                lastReady = Deadline.now();
                readyServer = Optional.of(server);
            } else if (!call.readOnly() && !path.contains("/kube-node-lease/")) {
                wrote = true;
            }
            return path.equals(ClusterTrust.PATH) && response.success()
                    ? checkTrust(response)
                    : response;
        }

        /**
         * A server gives its CAs to anyone, whatever the position. Those of another history must
         * not replace the node's.
         */
        private ApiResponse checkTrust(ApiResponse trust) throws InterruptedException {
            String text = new String(trust.body(), UTF_8);
            if (!text.equals(checkedTrust)) {
                ApiResponse checked = next.call(withPosition(READY));
                if (checked.status() == 503) {
                    return checked;
                }
                checkedTrust = text;
            }
            return trust;
        }

        @Override
        public ApiStream stream(ApiCall call) throws InterruptedException {
            return next.stream(withPosition(call));
        }

        private ApiCall withPosition(ApiCall call) {
            if (moved) {
                throw ApiUnreachableException.withoutEffect("the agent is restarting", null);
            }
            return followed.map(own ->
                            call.withHeader(NodeAgentNames.POSITION_HEADER, own.position().text()))
                    .orElse(call);
        }

        @Override
        public void close() {
            next.close();
        }
    }
}
