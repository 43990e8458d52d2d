package io.trireme.operations.status;

import static java.util.Objects.requireNonNull;

import io.trireme.apiserver.metrics.MetricSource;
import io.trireme.apiserver.metrics.PrometheusText;
import io.trireme.store.etcd.CallMetrics;
import io.trireme.store.etcd.CallMetrics.MethodCalls;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * The calls of etcd's clients under etcd's names. The API server's own are not among them: it uses
 * the store in process.
 */
public final class EtcdCallMetrics implements MetricSource {
    private static final String HANDLED = "grpc_server_handled_total";
    private static final List<String> LABELS = List.of("grpc_method", "grpc_service", "grpc_type");
    private static final List<String> LABELS_WITH_CODE =
            List.of("grpc_method", "grpc_service", "grpc_type", "grpc_code");

    private final CallMetrics calls;

    public EtcdCallMetrics(CallMetrics calls) {
        this.calls = requireNonNull(calls, "calls");
    }

    @Override
    public void print(PrometheusText text) {
        List<MethodCalls> methods = calls.methods();
        counter(
                text,
                methods,
                "grpc_server_started_total",
                "Number of etcd API calls started.",
                MethodCalls::started);
        text.head(HANDLED, "Number of etcd API calls completed, by status code.", "counter");
        for (MethodCalls method : methods) {
            method.handled()
                    .forEach((code, count) -> {
                        var values = new ArrayList<>(labels(method));
                        values.add(code);
                        text.sample(HANDLED, LABELS_WITH_CODE, values, (double) count);
                    });
        }
        counter(
                text,
                methods,
                "grpc_server_msg_received_total",
                "Number of messages received from etcd clients.",
                MethodCalls::received);
        counter(
                text,
                methods,
                "grpc_server_msg_sent_total",
                "Number of messages sent to etcd clients.",
                MethodCalls::sent);
        total(
                text,
                "etcd_network_client_grpc_received_bytes_total",
                "Bytes received from etcd clients.",
                calls.receivedBytes());
        total(
                text,
                "etcd_network_client_grpc_sent_bytes_total",
                "Bytes sent to etcd clients.",
                calls.sentBytes());
        total(
                text,
                "trireme_etcd_shed_calls_total",
                "Number of etcd API calls dropped before they had any effect.",
                calls.shedCalls());
    }

    private static void counter(
            PrometheusText text,
            List<MethodCalls> methods,
            String name,
            String help,
            ToLongFunction<MethodCalls> value) {
        text.head(name, help, "counter");
        for (MethodCalls method : methods) {
            text.sample(name, LABELS, labels(method), (double) value.applyAsLong(method));
        }
    }

    private static List<String> labels(MethodCalls method) {
        return List.of(method.method(), method.service(), method.type());
    }

    private static void total(PrometheusText text, String name, String help, long value) {
        text.head(name, help, "counter");
        text.sample(name, List.of(), List.of(), (double) value);
    }
}
