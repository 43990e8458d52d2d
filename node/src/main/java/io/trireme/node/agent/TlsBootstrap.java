package io.trireme.node.agent;

import io.trireme.api.names.NodeAgentNames;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiStream;
import io.trireme.client.ApiTransport;
import io.trireme.node.task.Deadline;

import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** TLS bootstrapping: the exchange of a bootstrap token for a node's client certificate. */
final class TlsBootstrap {
    /** A server checks tokens against its cache, which may not hold a new one yet. */
    private static final Duration CACHE_DELAY = Duration.ofSeconds(3);

    private static final Duration PAUSE = Duration.ofMillis(500);

    private TlsBootstrap() {}

    /**
     * @throws AgentConfigException if the servers reject the token or the node's name
     * @throws IOException if no certificate is issued by the deadline
     */
    static Credential run(
            NodeCertificate wanted,
            BootstrapToken token,
            ApiServers servers,
            List<X509Certificate> cas,
            Deadline deadline,
            Function<String, Map<String, String>> annotations)
            throws IOException, InterruptedException {
        var connector = ApiBalancer.over(ApiTls.context(_ -> cas, Optional.empty()));
        try (var balancer =
                ApiBalancer.open(servers::candidates, connector, ApiBalancer.Timing.DEFAULT)) {
            // A server that is not ready may lack the roles that the token needs.
            Retries.until(deadline, "reach an API server", () -> requireReady(balancer));
            var client =
                    new ApiClient(new BearerTransport(balancer, token))
                            .withUserAgent(ClusterConnection.USER_AGENT);
            var cacheCurrent = Deadline.in(CACHE_DELAY);
            while (true) {
                try {
                    return CertificateRequests.obtain(client, wanted, deadline, annotations);
                } catch (ApiClientException e) {
                    if (cacheCurrent.passed()) {
                        throw new AgentConfigException(explain(e, token), e);
                    }
                    Thread.sleep(PAUSE);
                }
            }
        }
    }

    private static ApiResponse requireReady(ApiTransport transport)
            throws IOException, InterruptedException {
        ApiResponse response = transport.call(ApiCall.get("/readyz"));
        if (response.status() >= 500) {
            throw new IOException("/readyz returned " + response.status());
        }
        return response;
    }

    private static String explain(ApiClientException rejection, BootstrapToken token) {
        String advice = "; create a new one with: trireme token create";
        return switch (rejection.code()) {
            case 401 ->
                    "bootstrap token "
                            + token.id()
                            + " has expired, was deleted or is mistyped"
                            + advice;
            case 403 ->
                    "bootstrap token "
                            + token.id()
                            + " may not join nodes: it must be in the group "
                            + NodeAgentNames.BOOTSTRAP_GROUP
                            + advice;
            default -> "the server rejected the certificate request: " + rejection.getMessage();
        };
    }

    private record BearerTransport(ApiTransport next, BootstrapToken token)
            implements ApiTransport {
        @Override
        public ApiResponse call(ApiCall call) throws InterruptedException {
            return next.call(authorized(call));
        }

        @Override
        public ApiStream stream(ApiCall call) throws InterruptedException {
            return next.stream(authorized(call));
        }

        private ApiCall authorized(ApiCall call) {
            return call.withHeader("authorization", "Bearer " + token.text());
        }

        @Override
        public void close() {
            next.close();
        }
    }
}
