package io.trireme.apiserver.differential;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.QueryParameters;
import io.trireme.apiserver.User;
import io.trireme.apiserver.registry.TestRegistry;

import java.time.InstantSource;
import java.util.Optional;

/** Trireme's API server, in this process. */
final class TriremeServer implements Server, AutoCloseable {
    private final TestRegistry registry = TestRegistry.withBootstrapRoles(InstantSource.system());

    @Override
    public Response send(Request request) throws InterruptedException {
        var reply =
                (ApiReply.Full)
                        registry.handler()
                                .handle(
                                        new ApiRequest(
                                                request.method(),
                                                request.path(),
                                                QueryParameters.parse(request.query()),
                                                HttpHeaders.of(
                                                        "Content-Type", request.contentType()),
                                                request.body().getBytes(UTF_8),
                                                Optional.empty(),
                                                "test"),
                                        User.of("admin", User.MASTERS, "system:authenticated"));

        return new Response(
                reply.status(), reply.headers().all("Warning"), new String(reply.body(), UTF_8));
    }

    @Override
    public Watch watch(String path, String query) throws InterruptedException {
        var open = registry.watch(path + "?" + query);
        return new Watch(open::events, open::ended, open::close);
    }

    @Override
    public void awaitCaches() throws InterruptedException {
        registry.catchUp();
    }

    @Override
    public void close() {
        registry.close();
    }
}
