package io.trireme.apiserver.authentication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.trireme.apiserver.User;
import io.trireme.apiserver.tokens.TokenVerdict;
import io.trireme.apiserver.upstream.MockEndpoint;
import io.trireme.apiserver.upstream.MockEndpoint.Response;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;

class TokenWebhookTest {
    private static final List<String> OWN = List.of("api");
    private static final Duration TTL = Duration.ofMinutes(2);
    private static final String JOE =
            "\"authenticated\":true,\"user\":{\"username\":\"joe\",\"groups\":[\"dev\"]}";

    @AutoClose private final MockEndpoint mock = new MockEndpoint();
    private final AtomicLong nanos = new AtomicLong();
    private final TokenWebhook webhook;

    TokenWebhookTest(@TempDir Path directory) throws IOException {
        webhook =
                new TokenWebhook(
                        new AuthenticationConfig.Webhook(
                                mock.writeKubeconfig(directory, "{}"), "v1", TTL),
                        nanos::get);
    }

    private static Response status(String fields) {
        return new Response(200, "{\"status\":{" + fields + "}}");
    }

    private TokenVerdict review(String token, String audience) throws InterruptedException {
        return webhook.authenticate(token, List.of(audience), OWN);
    }

    @Test
    void responsesAreCachedUntilTheirTtl() throws Exception {
        mock.respondWith(call -> status(call.body().contains("good") ? JOE : ""));
        for (int i = 0; i < 2; i++) {
            assertEquals(
                    new TokenVerdict.Accepted(User.of("joe", "dev"), OWN), review("good", "api"));
            assertEquals(new TokenVerdict.Unknown(), review("bad", "api"));
        }
        assertEquals(2, mock.calls.size());
        assertEquals(
                """
                {"kind":"TokenReview","apiVersion":"authentication.k8s.io/v1","metadata":{},\
                "spec":{"token":"good","audiences":["api"]},"status":{"user":{}}}\
                """,
                mock.calls.getFirst().body());

        mock.respondWith(_ -> status("\"error\":\"revoked\""));
        nanos.addAndGet(TTL.toNanos());
        assertEquals(new TokenVerdict.Refused("revoked"), review("good", "api"));
    }

    @Test
    void tokenWithoutAudiencesIsForTheApiServerOnly() throws Exception {
        mock.respondWith(call ->
                status(call.body().contains("aware") ? JOE + ",\"audiences\":[\"vault\"]" : JOE));

        assertEquals(new TokenVerdict.Unknown(), review("plain", "vault"));
        assertEquals(
                new TokenVerdict.Accepted(User.of("joe", "dev"), List.of("vault")),
                review("aware", "vault"));
        assertEquals(new TokenVerdict.Unknown(), review("aware", "api"));
    }

    @Test
    void reasonIsShortAndLeavesOutTheToken() throws Exception {
        mock.respondWith(_ -> status("\"error\":\"s3cret is unknown\""));
        assertEquals(new TokenVerdict.Refused("[token] is unknown"), review("s3cret", "api"));

        mock.respondWith(_ -> new Response(400, "{\"kind\":\"Status\",\"message\":\"bad t0ken\"}"));
        assertEquals(new TokenVerdict.Refused("bad [token]"), review("t0ken", "api"));

        mock.respondWith(_ -> status("\"error\":\"" + "x".repeat(5000) + "\""));
        assertEquals(new TokenVerdict.Refused("x".repeat(1024)), review("other", "api"));
    }

    @Test
    void failedCallIsNotCached() throws Exception {
        mock.respondWith(_ -> new Response(200, "<html>"));
        assertInstanceOf(TokenVerdict.Refused.class, review("good", "api"));

        mock.respondWith(_ -> status(JOE));
        assertInstanceOf(TokenVerdict.Accepted.class, review("good", "api"));
    }

    @Test
    void interruptedCallerLeavesTheCallToOthers() throws Exception {
        var responses = new LinkedBlockingQueue<Response>();
        mock.respondWith(_ -> responses.take());
        Thread.currentThread().interrupt();
        assertThrows(InterruptedException.class, () -> review("good", "api"));

        responses.add(status(JOE));

        assertInstanceOf(TokenVerdict.Accepted.class, review("good", "api"));
        assertEquals(1, mock.calls.size());
    }
}
