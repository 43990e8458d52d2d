package io.trireme.apiserver.flowcontrol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.QueryParameters;
import io.trireme.apiserver.RequestInfo;
import io.trireme.apiserver.User;
import io.trireme.apiserver.metrics.LabelledMetrics;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Requests with large bodies under the default configuration. */
final class BodySharesTest {
    private static final byte[] LARGE = new byte[2 << 20];
    private static final User TENANT = User.of("tenant", User.AUTHENTICATED);
    private static final User OTHER = User.of("other", User.AUTHENTICATED);

    private static FlowControl server(int seats) {
        return new FlowControl(seats, Duration.ZERO, _ -> 0, new LabelledMetrics());
    }

    private static Permit post(FlowControl server, User user, byte[] body)
            throws InterruptedException {
        var request =
                new ApiRequest(
                        "POST",
                        "/api/v1/namespaces/a/configmaps",
                        QueryParameters.EMPTY,
                        HttpHeaders.EMPTY,
                        body,
                        Optional.empty(),
                        "test");
        var info = RequestInfo.of(request);
        return server.classify(info, user).acquire(request, info, user);
    }

    private static List<Permit> postLarge(FlowControl server, User user, int count)
            throws InterruptedException {
        var permits = new ArrayList<Permit>();
        for (int i = 0; i < count; i++) {
            permits.add(post(server, user, LARGE));
        }
        return permits;
    }

    private static void assertRejected(FlowControl server, User user) {
        var rejection = assertThrows(ApiStatusException.class, () -> post(server, user, LARGE));
        assertEquals(429, rejection.status().code());
    }

    @Test
    void flowAndLevelEachHaveAShareThatSparesOthers() throws Exception {
        var server = server(650);
        var held = postLarge(server, TENANT, 16);
        assertRejected(server, TENANT);
        postLarge(server, OTHER, 8);
        assertRejected(server, OTHER);

        post(server, TENANT, new byte[1024]);
        postLarge(server, User.of("system:node:a", User.NODES, User.AUTHENTICATED), 16);
        postLarge(server, User.of("admin", User.MASTERS, User.AUTHENTICATED), 64);

        held.forEach(Permit::close);
        postLarge(server, TENANT, 16);
    }

    @Test
    void requestThatGetsNoSeatReturnsItsShare() throws Exception {
        var server = server(1);
        var running = post(server, TENANT, LARGE);
        for (int i = 0; i < 20; i++) {
            assertRejected(server, TENANT);
        }
        running.close();
        post(server, TENANT, LARGE);
    }
}
