package io.trireme.node.kubelet.server;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.QueryParameters;
import io.trireme.node.cri.ContainerRuntime;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.RunningPods;
import io.trireme.serving.http.WebSocketConnection;

import java.util.Arrays;
import java.util.List;

/**
 * {@code /exec}, {@code /attach} and {@code /portForward}. Each gets a single-use URL from the
 * runtime, and connects the client to it.
 */
record StreamEndpoints(RunningPods pods, ContainerRuntime runtime) {
    private static final String V5 = "v5.channel.k8s.io";
    private static final String V4 = "v4.channel.k8s.io";
    private static final String PORT_FORWARD = "portforward.k8s.io";
    private static final String TUNNELLED_PORT_FORWARD = "SPDY/3.1+" + PORT_FORWARD;

    /**
     * @param parameters namespace, pod, optionally its uid, and container
     */
    ApiReply exec(ApiRequest request, List<String> parameters) throws InterruptedException {
        String id = requireContainer(request, parameters);
        var options = StreamOptions.parse(request.query());
        var exec =
                Cri.ExecRequest.newBuilder()
                        .setContainerId(id)
                        .addAllCmd(request.query().all("command"))
                        .setStdin(options.stdin())
                        .setStdout(options.stdout())
                        .setStderr(options.stderr())
                        .setTty(options.tty());
        return remoteCommand(request, runtime.exec(exec.build()), options);
    }

    /**
     * @param parameters namespace, pod, optionally its uid, and container
     */
    ApiReply attach(ApiRequest request, List<String> parameters) throws InterruptedException {
        String id = requireContainer(request, parameters);
        var options = StreamOptions.parse(request.query());
        var attach =
                Cri.AttachRequest.newBuilder()
                        .setContainerId(id)
                        .setStdin(options.stdin())
                        .setStdout(options.stdout())
                        .setStderr(options.stderr())
                        .setTty(options.tty());
        return remoteCommand(request, runtime.attach(attach.build()), options);
    }

    /**
     * @param parameters namespace, pod, and optionally its uid
     */
    ApiReply portForward(ApiRequest request, List<String> parameters) throws InterruptedException {
        var pod = requirePod(request, parameters);
        String sandboxId =
                pods.findSandboxId(pod.getMetadata().getUid())
                        .orElseThrow(() ->
                                Rejections.of(
                                        500,
                                        "pod \""
                                                + pod.getMetadata().getName()
                                                + "\" has no running sandbox"));
        var forward = Cri.PortForwardRequest.newBuilder().setPodSandboxId(sandboxId);
        if (offers(request, TUNNELLED_PORT_FORWARD)) {
            var accepted = WebSocketConnection.accept(request, TUNNELLED_PORT_FORWARD);
            var connection =
                    RuntimeConnection.openSpdy(runtime.portForward(forward.build()), PORT_FORWARD);
            return new ApiReply.Upgrade(accepted, Tunnel.inWebSocket(connection));
        }
        if (request.asksForWebSocket()) {
            forward.addAllPort(ports(request.query()));
        }
        return passThrough(request, runtime.portForward(forward.build()));
    }

    private static ApiReply remoteCommand(ApiRequest request, String url, StreamOptions options) {
        if (!offers(request, V5)) {
            return passThrough(request, url);
        }
        var accepted = WebSocketConnection.accept(request, V5);
        return new ApiReply.Upgrade(
                accepted,
                new RemoteCommandTranslator(RuntimeConnection.openSpdy(url, V4), options));
    }

    private static ApiReply passThrough(ApiRequest request, String url) {
        var connection = RuntimeConnection.open(url, request.method(), request.headers());
        return new ApiReply.Upgrade(connection.responseHeaders(), Tunnel.plain(connection));
    }

    private static boolean offers(ApiRequest request, String protocol) {
        return request.asksForWebSocket()
                && WebSocketConnection.offeredProtocols(request).contains(protocol);
    }

    private String requireContainer(ApiRequest request, List<String> parameters) {
        if (parameters.isEmpty()) {
            throw Rejections.pageNotFound();
        }
        var pod = requirePod(request, parameters.subList(0, parameters.size() - 1));
        return PodContainers.requireRunning(pod, parameters.getLast());
    }

    private Pod requirePod(ApiRequest request, List<String> parameters) {
        if (parameters.size() != 2 && parameters.size() != 3) {
            throw Rejections.pageNotFound();
        }
        if (!request.headers().has("Upgrade")) {
            throw Rejections.of(400, "Upgrade request required");
        }
        return pods.findPod(parameters.get(0), parameters.get(1))
                .filter(pod ->
                        parameters.size() == 2
                                || parameters.get(2).equals(pod.getMetadata().getUid()))
                .orElseThrow(() -> Rejections.of(404, "pod does not exist"));
    }

    /** A plain WebSocket names its ports in the query; SPDY names them in each stream. */
    private static List<Integer> ports(QueryParameters query) {
        if (!query.has("port")) {
            throw Rejections.of(400, "query parameter \"port\" is required");
        }
        return query.all("port").stream()
                .flatMap(list -> Arrays.stream(list.split(",", -1)))
                .map(StreamEndpoints::port)
                .toList();
    }

    private static int port(String text) {
        int port = text.matches("[0-9]{1,5}") ? Integer.parseInt(text) : 0;
        if (port < 1 || port > 0xffff) {
            throw Rejections.of(400, "unable to parse \"" + text + "\" as a port");
        }
        return port;
    }
}
