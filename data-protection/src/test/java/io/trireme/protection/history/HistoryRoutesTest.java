package io.trireme.protection.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.trireme.api.GroupResource;
import io.trireme.api.kinds.catalog.BuiltInKinds;
import io.trireme.apiserver.ApiHandler;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.BodySink;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.ObjectReader;
import io.trireme.apiserver.QueryParameters;
import io.trireme.apiserver.RequestInfo;
import io.trireme.apiserver.User;
import io.trireme.apiserver.rbac.Authorizer;
import io.trireme.apiserver.rbac.RbacPolicy;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** The turns of history's readers while two clients do not read their plans. */
@Timeout(60)
final class HistoryRoutesTest implements ObjectReader {
    private static final Duration SHORT = Duration.ofMillis(50);
    private static final Duration LONG = Duration.ofMinutes(5);

    private final FakeHistory history = new FakeHistory();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    @BeforeEach
    void deleteAnObject() {
        history.put("core/configmaps/shop/a", "{}");
        history.delete("core/configmaps/shop/a");
    }

    @AfterEach
    void disconnect() {
        threads.shutdownNow();
        threads.close();
    }

    @Test
    void slowReaderLosesItsTurnToOneThatWaits() throws Exception {
        ApiHandler routes = routes(LONG, SHORT);
        Future<Void> oldest = stallTwo(routes);

        var lines = new FakeLines();
        plan(routes).writer().writeTo(lines);

        try (var client = new HistoryClient(lines)) {
            assertEquals(1, client.plan("configmaps", "shop", "a", 0).steps().size());
        }
        assertInstanceOf(
                IOException.class, assertThrows(ExecutionException.class, oldest::get).getCause());
    }

    @Test
    void planThatGetsNoTurnSaysSo() throws Exception {
        ApiHandler routes = routes(SHORT, LONG);
        ApiReply.Streaming third = plan(routes);
        var _ = stallTwo(routes);

        var lines = new FakeLines();
        third.writer().writeTo(lines);

        try (var client = new HistoryClient(lines)) {
            var failure =
                    assertThrows(
                            IOException.class, () -> client.plan("configmaps", "shop", "a", 0));
            assertTrue(failure.getMessage().startsWith("too many reads"), failure::toString);
        }
    }

    private ApiHandler routes(Duration waitMax, Duration stallMax) {
        var nobody = Authorizer.of(new RbacPolicy(List.of(), List.of(), List.of(), List.of()));
        return new HistoryRoutes(
                        history,
                        BuiltInKinds::definitions,
                        this,
                        nobody,
                        new HistoryTurns(waitMax, stallMax))
                .before((_, _, _) -> fail("another route"));
    }

    private static ApiReply.Streaming plan(ApiHandler routes) throws InterruptedException {
        var request =
                new ApiRequest(
                        "GET",
                        HistoryRoutes.UNDELETE_PLAN,
                        QueryParameters.parse("kind=configmaps&namespace=shop&name=a"),
                        HttpHeaders.of("Accept", "*/*"),
                        new byte[0],
                        Optional.empty(),
                        "test");
        return (ApiReply.Streaming)
                routes.handle(request, RequestInfo.of(request), User.of("admin", User.MASTERS));
    }

    /** Returns the outcome of the reader that stalled first. */
    private Future<Void> stallTwo(ApiHandler routes) throws InterruptedException {
        List<ApiReply.Streaming> plans = List.of(plan(routes), plan(routes));
        var first = new StalledClient();
        Future<Void> oldest = send(plans.getFirst(), first);
        first.blocked.await();
        var second = new StalledClient();
        var _ = send(plans.getLast(), second);
        second.blocked.await();
        return oldest;
    }

    private Future<Void> send(ApiReply.Streaming plan, BodySink client) {
        return threads.submit(() -> {
            plan.writer().writeTo(client);
            return null;
        });
    }

    private static final class StalledClient implements BodySink {
        private final CountDownLatch blocked = new CountDownLatch(1);

        @Override
        public void write(byte[] chunk) throws IOException {
            blocked.countDown();
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException();
            }
        }

        @Override
        public void flush() {}

        @Override
        public boolean isOpen() {
            return true;
        }

        @Override
        public void onClose(Runnable action) {
            throw new UnsupportedOperationException();
        }
    }

    @Override
    public List<ObjectNode> list(GroupResource resource, String namespace) {
        return List.of();
    }

    @Override
    public Optional<ObjectNode> find(GroupResource resource, String namespace, String name) {
        return Optional.empty();
    }

    @Override
    public AutoCloseable onChange(GroupResource resource, Runnable listener) {
        throw new UnsupportedOperationException();
    }
}
