package io.trireme.node.cri;

import com.codahale.metrics.Counter;
import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Timer;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.trireme.client.metrics.MetricName;

import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The {@code kubelet_runtime_operations_*} metrics of the calls to the container runtime. */
public final class RuntimeMetrics implements ClientInterceptor {
    private static final String PREFIX = "kubelet_runtime_operations_";

    private final MetricRegistry registry;
    private final Map<String, Operation> operations = new ConcurrentHashMap<>();

    public RuntimeMetrics(MetricRegistry registry) {
        this.registry = registry;
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(
            MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        if (method.getType() != MethodDescriptor.MethodType.UNARY) {
            return next.newCall(method, options);
        }
        Operation operation =
                operations.computeIfAbsent(method.getBareMethodName(), Operation::new);
        return next.newCall(method, options.withStreamTracerFactory(operation));
    }

    /** The kubelet's label for a method of the CRI. */
    private static String operationType(String method) {
        return method.replace("PodSandbox", "Podsandbox")
                .replace("ContainerResources", "Container")
                .replaceAll("(?<=.)(?=[A-Z])", "_")
                .toLowerCase(Locale.ROOT);
    }

    private final class Operation extends ClientStreamTracer.Factory {
        private final Counter total;
        private final Counter errors;
        private final Timer duration;

        Operation(String method) {
            String[] label = {"operation_type", operationType(method)};
            total = registry.counter(MetricName.of(PREFIX + "total", label));
            errors = registry.counter(MetricName.of(PREFIX + "errors_total", label));
            duration = registry.timer(MetricName.of(PREFIX + "duration_seconds", label));
        }

        @Override
        public ClientStreamTracer newClientStreamTracer(
                ClientStreamTracer.StreamInfo info, Metadata headers) {
            Timer.Context started = duration.time();
            return new ClientStreamTracer() {
                @Override
                public void streamClosed(Status status) {
                    started.close();
                    total.inc();
                    errors.inc(status.isOk() ? 0 : 1);
                }
            };
        }
    }
}
