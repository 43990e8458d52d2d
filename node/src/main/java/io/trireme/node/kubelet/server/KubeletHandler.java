package io.trireme.node.kubelet.server;

import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.User;
import io.trireme.node.cri.CriException;
import io.trireme.node.kubelet.RunningPods;
import io.trireme.node.kubelet.image.ImageSender;
import io.trireme.node.kubelet.volumecopy.VolumeTransfer;
import io.trireme.serving.TextReply;
import io.trireme.serving.http.PlainTextFailures;
import io.trireme.serving.http.RequestHandler;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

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
        ImageSender images,
        Optional<VolumeTransfer> volumes)
        implements RequestHandler {
    private static final PlainTextFailures FAILURES = new PlainTextFailures();
    private static final String NODE_USER = "system:node:";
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
        if (endpoint == Endpoint.IMAGES || endpoint == Endpoint.VOLUMES) {
            handleTransfer(
                    endpoint,
                    request,
                    reply -> {
                        status.count(endpoint, request.method(), reply.status());
                        target.send(reply);
                    });
            return;
        }
        Runnable release = () -> {};
        Runnable unfollow = () -> {};
        try {
            ApiReply reply;
            try {
                User user = authenticator.require(request);
                authorizer.require(user, endpoint, request.method());
                unfollow = authorizer.follow(user, endpoint, request.method(), target::abort);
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
            unfollow.run();
            release.run();
        }
    }

    private void handleTransfer(
            Endpoint endpoint, ApiRequest request, ImageSender.Responder responder)
            throws IOException, InterruptedException {
        Optional<User> caller = authenticator.findByCertificate(request);
        Optional<String> node =
                caller.filter(user -> user.in(User.NODES) && user.name().startsWith(NODE_USER))
                        .map(user -> user.name().substring(NODE_USER.length()));
        if (node.isEmpty()) {
            responder.send(
                    TextReply.of(
                            caller.isEmpty() ? 401 : 403,
                            endpoint.segment() + " need a node's client certificate"));
        } else if (!request.method().equals("GET")) {
            responder.send(TextReply.of(405, "405: Method Not Allowed"));
        } else if (endpoint == Endpoint.IMAGES) {
            images.handle(request, node.get(), responder);
        } else {
            responder.send(
                    volumes.isPresent()
                            ? volumes.get().send(request, node.get())
                            : TextReply.pageNotFound());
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
            case IMAGES, VOLUMES, OTHER -> TextReply.pageNotFound();
        };
    }
}
