package io.trireme.node.kubelet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.QueryParameters;
import io.trireme.node.kubelet.logs.LogOptions;
import io.trireme.node.kubelet.logs.LogStream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

final class LogQueryTest {
    private static final Instant NOW = Instant.parse("2026-01-02T03:04:05Z");

    private static LogQuery parse(String query) {
        return LogQuery.parse(QueryParameters.parse(query), NOW);
    }

    @Test
    void readsAllOptions() {
        var options =
                new LogOptions(
                        Set.of(LogStream.STDERR),
                        OptionalLong.of(0),
                        Optional.of(NOW.minusSeconds(5)),
                        true,
                        OptionalLong.of(9));
        assertEquals(
                new LogQuery(true, true, options),
                parse(
                        "follow=true&previous=1&stream=Stderr&tailLines=0&sinceSeconds=5&timestamps=true&limitBytes=9"));
    }

    @Test
    void sinceTimeMayHaveAnOffset() {
        assertEquals(
                Optional.of(NOW), parse("sinceTime=2026-01-02T05:04:05%2B02:00").options().since());
    }

    @Test
    void largestSinceSecondsIsTheWholeLog() {
        assertEquals(
                Optional.of(Instant.EPOCH),
                parse("sinceSeconds=" + Long.MAX_VALUE).options().since());
    }

    @ParameterizedTest
    @CsvSource({
        "tailLines=x, 400",
        "sinceTime=today, 400",
        "tailLines=-1, 422",
        "limitBytes=0, 422",
        "stream=both, 422",
        "sinceSeconds=1&sinceTime=2026-01-02T03:04:05Z, 422"
    })
    void rejectsBadValues(String query, int code) {
        assertEquals(
                code, assertThrows(ApiStatusException.class, () -> parse(query)).status().code());
    }
}
