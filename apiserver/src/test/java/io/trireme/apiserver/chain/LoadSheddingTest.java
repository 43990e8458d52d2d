package io.trireme.apiserver.chain;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.QueryParameters;
import io.trireme.apiserver.RequestInfo;
import io.trireme.apiserver.User;
import io.trireme.apiserver.metrics.LabelledMetrics;
import io.trireme.serving.http.RequestHandler.Place;
import io.trireme.serving.http.TestPki;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

final class LoadSheddingTest {
    private static final String PODS = "/api/v1/pods";
    private static final String LEASE = "/apis/coordination.k8s.io/v1/namespaces/a/leases/a";
    private static final Duration WAIT_MAX = Duration.ofSeconds(15);

    private long seconds;
    private final LoadShedding shedding =
            new LoadShedding(
                    new RequestLimits(1, 1, 1, 1, Duration.ofMinutes(1)),
                    new LabelledMetrics(),
                    () -> seconds * 1_000_000_000);

    private static ApiRequest request(String token, String path) {
        return ApiRequest.get(path).withHeaders(HttpHeaders.of("Authorization", "Bearer " + token));
    }

    private Optional<Place> enter(String token, String path) {
        var request = request(token, path);
        return shedding.enter(request, RequestInfo.of(request));
    }

    private boolean runs(String token, String path) {
        return enter(token, path).orElseThrow().ticket().admitted().getNow(false);
    }

    private void overload(String token) {
        Stream.generate(() -> enter(token, PODS).orElseThrow().ticket())
                .limit(20)
                .toList()
                .getFirst()
                .abandon();
    }

    private int reject(String token) {
        return reject(token, PODS);
    }

    private int reject(String token, String path) {
        var request = request(token, path);
        return shedding.rejected(request, RequestInfo.of(request));
    }

    @Test
    void requestIsDroppedOnceItsClientHasGone() {
        var ticket = enter("a", PODS).orElseThrow().ticket();
        assertFalse(ticket.call(LoadShedding::mustDrop));

        ticket.abandon();

        assertTrue(ticket.call(LoadShedding::mustDrop));
    }

    @ParameterizedTest
    @ValueSource(strings = {LEASE, "/readyz", "/trireme/v1/cluster", "/api/v1/watch/pods"})
    void exemptRequestIsNeverShed(String path) {
        assertEquals(Optional.empty(), enter("a", path));
    }

    @Test
    void limitAppliesToOneCallerAndResource() {
        overload("noisy");

        assertFalse(runs("noisy", PODS));
        assertEquals(WAIT_MAX.toNanos(), enter("noisy", PODS).orElseThrow().holdNanos());
        assertTrue(runs("quiet", PODS));
        assertTrue(runs("noisy", "/api/v1/nodes"));
    }

    @Test
    void credentialsOfOneUserShareALimitOnceTheyAreAuthenticated() {
        shedding.authenticated(request("first", PODS), User.of("operator"));
        shedding.authenticated(request("second", PODS), User.of("operator"));
        overload("first");

        assertFalse(runs("second", PODS));
        assertTrue(runs("operator", PODS), "a made-up token names no user");
    }

    @Test
    void retryAfterGrowsForTheRejectedFlowAloneAndFallsAfterwards() {
        var told = new TreeSet<Integer>();
        for (; seconds < 100; seconds++) {
            IntStream.range(0, 10).forEach(_ -> told.add(reject("noisy")));
            IntStream.range(0, 10).forEach(_ -> assertEquals(1, reject("noisy", LEASE)));
        }

        assertEquals(List.of(1, 2, 4, 8, 16, 32), List.copyOf(told));
        assertEquals(1, reject("quiet"));
        seconds += 64;
        assertEquals(1, reject("noisy"));
    }

    @Test
    void fastRejectionsByFlowControlDoNotRaiseTheLimit() {
        var running =
                Stream.generate(() -> enter("noisy", PODS).orElseThrow().ticket())
                        .limit(100)
                        .toList();
        running.getFirst().abandon();
        var waiting =
                Stream.generate(() -> enter("noisy", PODS).orElseThrow().ticket())
                        .limit(50)
                        .toList();

        running.subList(1, 41).forEach(one -> one.runAndClose(() -> reject("noisy")));

        assertEquals(0, waiting.stream().filter(one -> one.admitted().isDone()).count());
    }

    @Test
    void strangerEntersNoFlowOfAnother() {
        assertEquals("Aa".hashCode(), "BB".hashCode());
        shedding.authenticated(request("Aa", PODS), User.of("admin"));
        var browser =
                HttpHeaders.of("Upgrade", "websocket")
                        .and(
                                "Sec-WebSocket-Protocol",
                                "v1, base64url.bearer.authorization.k8s.io.QWE");
        shedding.authenticated(ApiRequest.get(PODS).withHeaders(browser), User.of("admin"));
        overload("Aa");

        assertTrue(runs("BB", PODS));
        var anonymous = ApiRequest.get(PODS);
        var place = shedding.enter(anonymous, RequestInfo.of(anonymous)).orElseThrow();
        assertTrue(place.ticket().admitted().getNow(false));
    }

    private Place enter(Optional<X509Certificate> certificate) {
        var request =
                new ApiRequest(
                        "GET",
                        PODS,
                        QueryParameters.EMPTY,
                        HttpHeaders.EMPTY,
                        new byte[0],
                        certificate,
                        "");
        return shedding.enter(request, RequestInfo.of(request)).orElseThrow();
    }

    @Test
    void certificateWithAnotherKeyHasAnotherFlow() {
        var own = Optional.of(new TestPki("CN=admin").certificate());
        var forged = Optional.of(new TestPki("CN=admin").certificate());
        Object flow = enter(own).ticket().flowKey();

        assertEquals(flow, enter(own).ticket().flowKey());
        assertNotEquals(flow, enter(forged).ticket().flowKey());
        assertNotEquals(flow, enter(Optional.empty()).ticket().flowKey());
    }

    @Test
    void credentialThatNamesAnotherUserLeavesTheFormerUsersFlow() {
        shedding.authenticated(request("reused", PODS), User.of("ann"));
        shedding.authenticated(request("other", PODS), User.of("ann"));
        enter("reused", PODS)
                .orElseThrow()
                .ticket()
                .runAndClose(() -> shedding.authenticated(request("reused", PODS), User.of("bob")));
        overload("reused");

        assertTrue(runs("other", PODS));
    }

    @Test
    void holdIsTimed() {
        overload("noisy");
        var ticket = enter("noisy", PODS).orElseThrow().ticket();
        seconds += 3;
        ticket.expire();

        assertEquals(3_000_000_000L, ticket.call(LoadShedding::heldNanos));
    }

    @Test
    void headersCountAmongTheBytesThatWait() {
        String token = "x".repeat(60_000);
        overload(token);
        var oldest = enter(token, PODS).orElseThrow().ticket();

        IntStream.range(0, 600).forEach(_ -> assertFalse(runs(token, PODS)));

        assertFalse(oldest.admitted().getNow(true));
    }
}
