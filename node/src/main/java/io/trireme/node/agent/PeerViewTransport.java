package io.trireme.node.agent;

import io.trireme.api.kinds.core.NodePeerView;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiStream;
import io.trireme.client.ApiTransport;

/** A transport whose watches of all Nodes ask for the {@link NodePeerView}. */
record PeerViewTransport(ApiTransport next) implements ApiTransport {
    @Override
    public ApiResponse call(ApiCall call) throws InterruptedException {
        return next.call(call);
    }

    @Override
    public ApiStream stream(ApiCall call) throws InterruptedException {
        String target = call.pathAndQuery();
        if (!target.startsWith("/api/v1/nodes?") || target.contains("Selector=")) {
            return next.stream(call);
        }
        String view = "&" + NodePeerView.PARAMETER + "=" + NodePeerView.NAME;
        return next.stream(new ApiCall(call.method(), target + view, call.headers(), call.body()));
    }

    @Override
    public void close() {
        next.close();
    }
}
