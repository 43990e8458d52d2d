package io.trireme.operations.check;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiStream;
import io.trireme.client.ApiTransport;
import io.trireme.client.ObjectKey;
import io.trireme.config.admin.AdminClient;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

final class ServerCallsTest {
    private static final Optional<String> FAILURE = Optional.of("from s: no route to host");

    /** A server named s that reaches only some pods. */
    private record FakeServer(boolean ready, Set<String> reached) implements ApiTransport {
        @Override
        public ApiResponse call(ApiCall call) {
            String path = call.pathAndQuery();
            if (!path.contains("/proxy/")) {
                return response(ready ? 200 : 500, "");
            }
            String pod = path.replaceAll(".*/pods/(\\w+):8080/proxy/name", "$1");
            return reached.contains(pod)
                    ? response(200, pod)
                    : response(
                            503,
                            "{\"kind\":\"Status\",\"code\":503,\"message\":\"no route to host\"}");
        }

        private static ApiResponse response(int status, String body) {
            return new ApiResponse(
                    status,
                    new TreeMap<>(Map.of(AdminClient.SERVER_HEADER, "s")),
                    body.getBytes(UTF_8));
        }

        @Override
        public ApiStream stream(ApiCall call) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {}
    }

    private static Map<String, Optional<String>> probe(FakeServer server, String... readyNodes)
            throws InterruptedException {
        var pods = Map.of("a", new ObjectKey("n", "pa"), "b", new ObjectKey("n", "pb"));
        return new ServerCalls(new ApiClient(server), new Timeouts(Duration.ofMillis(8)))
                .probe(pods, Set.of(readyNodes));
    }

    @Test
    void nodeWhosePodIsOutOfReachFails() throws Exception {
        assertEquals(
                Map.of("a", Optional.empty(), "b", FAILURE),
                probe(new FakeServer(true, Set.of("pa")), "a", "b"));
    }

    @Test
    void serverThatReachesNoPodFailsOnlyIfItIsANode() throws Exception {
        var server = new FakeServer(true, Set.of());

        assertEquals(Map.of("a", FAILURE, "b", FAILURE), probe(server, "a", "b", "s"));
        assertEquals(Map.of(), probe(server, "a", "b"));
    }

    @Test
    void serverThatIsNotReadyIsSkipped() throws Exception {
        assertEquals(Map.of(), probe(new FakeServer(false, Set.of()), "a", "b", "s"));
    }
}
