package io.trireme.node.agent;

import io.trireme.api.nodeclaim.NodeClaim;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiStream;
import io.trireme.client.ApiTransport;
import io.trireme.client.json.StatusReader;

import java.util.function.Consumer;

/**
 * A transport that reports whether the server has revoked its certificate. The balancer's health
 * checks pass through it, so an idle agent notices too.
 */
record RevocationDetector(ApiTransport next, Consumer<Boolean> revoked) implements ApiTransport {
    @Override
    public ApiResponse call(ApiCall call) throws InterruptedException {
        ApiResponse response = next.call(call);
        if (response.status() == 401) {
            revoked.accept(
                    NodeClaim.isRevocation(
                            StatusReader.read(401, response.headers(), response.body())));
        } else if (response.success()) {
            // A restore from a backup can undo a revocation.
            revoked.accept(false);
        }
        return response;
    }

    @Override
    public ApiStream stream(ApiCall call) throws InterruptedException {
        return next.stream(call);
    }

    @Override
    public void close() {
        next.close();
    }
}
