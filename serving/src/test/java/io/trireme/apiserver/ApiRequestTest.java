package io.trireme.apiserver;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

final class ApiRequestTest {
    @Test
    void loggedRequestHasNoHeaderValues() {
        var request =
                ApiRequest.get("/api")
                        .withHeaders(HttpHeaders.of("Authorization", "Bearer secret"));

        assertEquals("GET /api", request.toString());
        assertEquals("[Authorization]", request.headers().toString());
    }
}
