package io.trireme.node.kubelet.server;

import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.node.cri.CriException;
import io.trireme.node.kubelet.RunningPods;
import io.trireme.node.kubelet.image.ImageSender;
import io.trireme.serving.TextReply;
import io.trireme.serving.http.PlainTextFailures;
import io.trireme.serving.http.RequestHandler;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** The path of a request: authentication, authorization, then its endpoint. */
record KubeletHandler(
        Authenticator authenticator,
        Authorizer authorizer,
        RunningPods pods,
        StatusEndpoints status,
        StatsEndpoints stats,
        LogsEndpoint logs,
        NodeLogsEndpoint nodeLogs,
        StreamEndpoints streams,
        PodStreams limit,
        ImageSender images)
        implements RequestHandler {
    private static final PlainTextFailures FAILURES = new PlainTextFailures();
    private static final Duration SYNC_TIMEOUT = Duration.ofSeconds(20);

    /** The server lets the clients of such requests pause for hours, as a stopped terminal does. */
    @Override
    public boolean takesBodyAsItComes(String target) {
        var endpoint = Endpoint.of(target);
        return endpoint.upgrades() || endpoint == Endpoint.CONTAINER_LOGS;
    }

    @Override
    public void handle(ApiRequest request, Target target) throws IOException, InterruptedException {
        var endpoint = Endpoint.of(request.path());
        if (endpoint == Endpoint.IMAGES) {
            images.handle(
                    request,
                    authenticator.findByCertificate(request),
                    reply -> {
                        status.count(endpoint, request.method(), reply.status());
                        target.send(reply);
                    });
            return;
        }
        Runnable release = () -> {};
        try {
            ApiReply reply;
            try {
                authorizer.require(authenticator.require(request), endpoint, request.method());
                release = limit.admit(endpoint, request.path());
                reply = route(endpoint, request);
            } catch (CriException e) {
                reply = TextReply.of(500, e.getMessage());
            } catch (RuntimeException e) {
                reply = FAILURES.of(e, request);
            }
            status.count(endpoint, request.method(), reply.status());
            target.send(reply);
        } finally {
            release.run();
        }
    }

    private ApiReply route(Endpoint endpoint, ApiRequest request) throws InterruptedException {
        if (!request.method().equals("GET")
                && !(endpoint.upgrades() && request.method().equals("POST"))) {
            throw Rejections.of(405, "405: Method Not Allowed");
        }
        List<String> segments = List.of(request.path().substring(1).split("/"));
        List<String> parameters =
                segments.isEmpty() ? segments : segments.subList(1, segments.size());
        boolean needsPods =
                endpoint == Endpoint.PODS
                        || endpoint == Endpoint.CONTAINER_LOGS
                        || endpoint == Endpoint.STATS
                        || endpoint.upgrades();
        if (needsPods && !pods.awaitSynced(SYNC_TIMEOUT)) {
            throw Rejections.of(503, "the kubelet is starting and has not synced its pods yet");
        }
        return switch (endpoint) {
            case PODS -> parameters.isEmpty() ? status.pods() : TextReply.pageNotFound();
            case RUNNING_PODS ->
                    parameters.isEmpty() ? status.runningPods() : TextReply.pageNotFound();
            case METRICS ->
                    switch (String.join("/", parameters)) {
                        case "" -> status.metrics();
                        case "slis" -> status.healthMetrics();
                        default -> stats.metrics(parameters);
                    };
            case STATS -> stats.stats(request, parameters);
            case CONFIGZ -> parameters.isEmpty() ? stats.configz() : TextReply.pageNotFound();
            case HEALTHZ -> status.health(request);
            case CONTAINER_LOGS -> logs.reply(request, parameters);
            case EXEC -> streams.exec(request, parameters);
            case ATTACH -> streams.attach(request, parameters);
            case PORT_FORWARD -> streams.portForward(request, parameters);
            case NODE_LOGS -> nodeLogs.reply(request, parameters);
            case IMAGES, OTHER -> TextReply.pageNotFound();
        };
    }
}
