package io.trireme.client;

import static java.util.Objects.requireNonNull;

import com.codahale.metrics.MetricRegistry;

import io.trireme.client.metrics.MetricName;

/**
 * Counts calls as {@code rest_client_requests_total}, as Kubernetes' components do: by method and
 * status code, or {@code <error>} where no answer came; and by who calls.
 */
final class CountedTransport implements ApiTransport {
    private static final String NO_ANSWER = "<error>";

    private final ApiTransport transport;
    private final String caller;
    private final MetricRegistry metrics;

    CountedTransport(ApiTransport transport, String caller, MetricRegistry metrics) {
        this.transport = requireNonNull(transport, "transport");
        this.caller = requireNonNull(caller, "caller");
        this.metrics = requireNonNull(metrics, "metrics");
    }

    @Override
    public ApiResponse call(ApiCall call) throws InterruptedException {
        String code = NO_ANSWER;
        try {
            var response = transport.call(call);
            code = Integer.toString(response.status());
            return response;
        } finally {
            count(call, code);
        }
    }

    @Override
    public ApiStream stream(ApiCall call) throws InterruptedException {
        String code = NO_ANSWER;
        try {
            var stream = transport.stream(call);
            code = Integer.toString(stream.status());
            return stream;
        } finally {
            count(call, code);
        }
    }

    private void count(ApiCall call, String code) {
        metrics.counter(
                        MetricName.of(
                                "rest_client_requests_total",
                                "name",
                                caller,
                                "method",
                                call.method(),
                                "code",
                                code,
                                "host",
                                "local"))
                .inc();
    }

    @Override
    public void close() {
        transport.close();
    }
}
