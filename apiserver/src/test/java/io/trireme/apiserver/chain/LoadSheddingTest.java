package io.trireme.apiserver.chain;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.RequestInfo;
import io.trireme.apiserver.User;
import io.trireme.apiserver.metrics.LabelledMetrics;
import io.trireme.serving.http.RequestHandler.Target;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.lang.ScopedValue.CallableOp;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

final class LoadSheddingTest {
    private static final String PODS = "/api/v1/pods";
    private static final ApiReply OK = new ApiReply.Full(200, HttpHeaders.EMPTY, new byte[0]);

    private final LoadShedding shedding =
            new LoadShedding(
                    new RequestLimits(1, 1, 1, 1, Duration.ofMillis(4)),
                    new LabelledMetrics(),
                    () -> 0);
    private final Client client = new Client();

    private static final class Client implements Target {
        final CompletableFuture<Void> gone = new CompletableFuture<>();

        @Override
        public void send(ApiReply reply) {
            throw new AssertionError("this step sends nothing");
        }

        @Override
        public void whenClientGone(Runnable action) {
            var _ = gone.thenRun(action);
        }
    }

    private ApiReply run(
            String user, String path, Client from, CallableOp<ApiReply, InterruptedException> steps)
            throws InterruptedException {
        var request = ApiRequest.get(path);
        return shedding.run(request, RequestInfo.of(request), User.of(user), from, steps);
    }

    private ApiReply whileRunning(int requests, CallableOp<ApiReply, InterruptedException> action)
            throws InterruptedException {
        return requests == 0
                ? action.call()
                : run("noisy", PODS, client, () -> whileRunning(requests - 1, action));
    }

    private static void assertShed(Executable request) {
        assertEquals(429, assertThrows(ApiStatusException.class, request).status().code());
    }

    @Test
    void requestOfAClientThatHasGoneIsShed() {
        client.gone.complete(null);
        assertShed(() -> run("a", PODS, client, () -> OK));
    }

    @Test
    void requestIsShedIfItsClientLeavesWhileItWaitsForASeat() {
        assertShed(() ->
                whileRunning(
                        1,
                        () -> {
                            client.gone.complete(null);
                            LoadShedding.requireClient();
                            return OK;
                        }));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/apis/coordination.k8s.io/v1/namespaces/a/leases/a",
                "/readyz",
                "/trireme/v1/cluster",
                "/api/v1/watch/pods"
            })
    void exemptRequestIsNeverShed(String path) throws Exception {
        client.gone.complete(null);
        assertEquals(OK, run("a", path, client, () -> OK));
    }

    @Test
    void limitAppliesToOneUserAndResource() throws Exception {
        whileRunning(
                20,
                () -> {
                    client.gone.complete(null);
                    assertShed(() -> run("noisy", PODS, new Client(), () -> OK));
                    assertEquals(OK, run("quiet", PODS, new Client(), () -> OK));
                    assertEquals(OK, run("noisy", "/api/v1/nodes", new Client(), () -> OK));
                    return OK;
                });
    }
}
