package io.trireme.apiserver.chain;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.QueryParameters;
import io.trireme.apiserver.RequestInfo;
import io.trireme.apiserver.User;
import io.trireme.apiserver.flowcontrol.FlowControl;
import io.trireme.apiserver.flowcontrol.Permit;
import io.trireme.apiserver.metrics.LabelledMetrics;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.Optional;

/** A server with one watch, and so few seats that each priority level runs one request. */
final class ConcurrencyLimitTest {
    private static final User SOMEBODY = User.of("somebody", User.AUTHENTICATED);
    private static final User ADMIN = User.of("admin", User.MASTERS, User.AUTHENTICATED);
    private static final User NODE = User.of("system:node:a", User.NODES, User.AUTHENTICATED);
    private static final User SCHEDULER = User.of(User.SCHEDULER_NAME, User.AUTHENTICATED);
    private static final String LEASE = "/apis/coordination.k8s.io/v1/namespaces/a/leases/a";
    private static final String POD = "/api/v1/namespaces/default/pods/a";
    private static final String WATCH = "/api/v1/watch/pods";

    private final RequestLimits limits = new RequestLimits(1, 1, 1, 1, Duration.ofMillis(20));
    private final LabelledMetrics metrics = new LabelledMetrics();
    private final FlowControl flowControl =
            new FlowControl(limits.seats(), limits.queueWaitMax(), _ -> 0, metrics);
    private final ConcurrencyLimit limit = new ConcurrencyLimit(limits, metrics);

    private Permit enter(String method, String path, User user) throws InterruptedException {
        var request =
                new ApiRequest(
                        method,
                        path,
                        QueryParameters.EMPTY,
                        HttpHeaders.EMPTY,
                        new byte[0],
                        Optional.empty(),
                        "test");
        var info = RequestInfo.of(request);
        return limit.enter(flowControl.classify(info, user), request, info, user);
    }

    private void assertRejected(String method, String path, User user) {
        var rejection = assertThrows(ApiStatusException.class, () -> enter(method, path, user));
        assertEquals(429, rejection.status().code());
    }

    @Test
    void requestThatWaitsTooLongIsRejectedAndAFreedSeatServesTheNext() throws Exception {
        var first = enter("GET", POD, SOMEBODY);
        assertRejected("GET", POD, SOMEBODY);
        first.close();
        enter("GET", POD, SOMEBODY);
    }

    @Test
    void interruptedRequestLeavesItsQueue() throws Exception {
        var first = enter("GET", POD, SOMEBODY);
        Thread.currentThread().interrupt();
        assertThrows(InterruptedException.class, () -> enter("GET", POD, SOMEBODY));
        first.close();
        enter("GET", POD, SOMEBODY);
    }

    @Test
    void mastersHaveNoLimitAndTakeNobodysSeat() throws Exception {
        enter("PUT", POD, ADMIN);
        enter("PUT", POD, SOMEBODY);
        enter("PUT", POD, ADMIN);
        assertRejected("PUT", POD, SOMEBODY);
    }

    @Test
    void heartbeatsRunWhileOtherLevelsAreFull() throws Exception {
        enter("PUT", POD, SOMEBODY);
        enter("PUT", POD, NODE);
        enter("PUT", LEASE, NODE);
        enter("PUT", LEASE, SCHEDULER);
        assertRejected("PUT", LEASE, SOMEBODY);
        assertRejected("PUT", POD, NODE);
    }

    @Test
    void userWithoutGroupsIsLimitedByCatchAll() throws Exception {
        enter("GET", POD, User.of("nobody"));
        assertRejected("GET", POD, User.of("nobody"));
    }

    @Test
    void nodesHaveALimitOfWatchesThatOthersCannotUseUp() throws Exception {
        enter("GET", WATCH, SOMEBODY);
        var watch = enter("GET", WATCH, NODE);
        assertRejected("GET", WATCH, NODE);
        watch.close();
        assertRejected("GET", WATCH, SOMEBODY);
        enter("GET", WATCH, NODE);
    }

    @Test
    void watchesHaveTheirOwnLimitWhichSparesTheControlPlane() throws Exception {
        var watch = enter("GET", WATCH, SOMEBODY);
        assertRejected("GET", WATCH, SOMEBODY);
        enter("GET", POD, SOMEBODY);
        enter("GET", WATCH, SCHEDULER);
        enter("GET", WATCH, ADMIN);
        watch.close();
        enter("GET", WATCH, SOMEBODY);
    }
}
