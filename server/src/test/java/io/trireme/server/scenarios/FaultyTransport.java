package io.trireme.server.scenarios;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.client.ApiCall;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiStream;
import io.trireme.client.ApiTransport;
import io.trireme.client.ApiUnreachableException;

import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * A transport that fails as an overloaded server does.
 *
 * @param faults is asked for each call, and for each line of a stream, which any fault breaks
 */
record FaultyTransport(ApiTransport next, Function<ApiCall, Optional<Fault>> faults)
        implements ApiTransport {
    enum Fault {
        TOO_MANY_REQUESTS,
        UNAVAILABLE,
        NOT_SENT,
        REQUEST_LOST,
        RESPONSE_LOST,
        TIMEOUT_AFTER_WRITE
    }

    @Override
    public ApiResponse call(ApiCall call) throws InterruptedException {
        Optional<Fault> fault = faults.apply(call);
        if (fault.isEmpty()) {
            return next.call(call);
        }
        return switch (fault.get()) {
            case TOO_MANY_REQUESTS -> status(429, "TooManyRequests");
            case UNAVAILABLE -> status(503, "ServiceUnavailable");
            case NOT_SENT -> throw ApiUnreachableException.withoutEffect("injected", null);
            case REQUEST_LOST -> throw ApiUnreachableException.outcomeUnknown("injected", null);
            case RESPONSE_LOST -> {
                var _ = next.call(call);
                throw ApiUnreachableException.outcomeUnknown("injected", null);
            }
            case TIMEOUT_AFTER_WRITE -> {
                var _ = next.call(call);
                yield status(504, "Timeout");
            }
        };
    }

    private static ApiResponse status(int code, String reason) {
        String json =
                """
                {"kind": "Status", "apiVersion": "v1", "status": "Failure", "code": %d,
                 "reason": "%s", "message": "injected"}
                """
                        .formatted(code, reason);
        return new ApiResponse(code, new TreeMap<>(), json.getBytes(UTF_8));
    }

    @Override
    public ApiStream stream(ApiCall call) throws InterruptedException {
        breakIfFaulty(call);
        ApiStream stream = next.stream(call);
        return new ApiStream() {
            @Override
            public int status() {
                return stream.status();
            }

            @Override
            public SortedMap<String, String> headers() {
                return stream.headers();
            }

            @Override
            public Optional<byte[]> nextLine() throws InterruptedException {
                Optional<byte[]> line = stream.nextLine();
                breakIfFaulty(call);
                return line;
            }

            @Override
            public void close() {
                stream.close();
            }
        };
    }

    private void breakIfFaulty(ApiCall watch) {
        if (faults.apply(watch).isPresent()) {
            throw ApiUnreachableException.withoutEffect("injected", null);
        }
    }

    @Override
    public void close() {
        next.close();
    }
}
