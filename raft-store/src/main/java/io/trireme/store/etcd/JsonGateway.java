package io.trireme.store.etcd;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * etcd's JSON gateway. It turns a POST request into a call of the gRPC method behind its path, with
 * the certificate and the token of that request.
 */
final class JsonGateway {
    /** The headers that become a call's metadata. */
    private static final Map<String, Metadata.Key<String>> METADATA =
            Map.of(
                    "authorization", key("authorization"),
                    "grpc-metadata-token", key("token"),
                    "grpc-metadata-hasleader", key("hasleader"));

    private static final Pattern TIMEOUT = Pattern.compile("([0-9]{1,9})([HMSmun])");
    private static final Map<String, TimeUnit> TIMEOUT_UNITS =
            Map.of(
                    "H", TimeUnit.HOURS,
                    "M", TimeUnit.MINUTES,
                    "S", TimeUnit.SECONDS,
                    "m", TimeUnit.MILLISECONDS,
                    "u", TimeUnit.MICROSECONDS,
                    "n", TimeUnit.NANOSECONDS);

    private final Map<String, ServerMethodDefinition<?, ?>> methods = new HashMap<>();
    private final ServerStreamTracer.Factory tracers;
    private final EtcdLimits limits;

    /**
     * @param services with their interceptors
     */
    JsonGateway(
            List<ServerServiceDefinition> services,
            ServerStreamTracer.Factory tracers,
            EtcdLimits limits) {
        this.tracers = tracers;
        this.limits = limits;
        for (ServerServiceDefinition service : services) {
            for (ServerMethodDefinition<?, ?> method : service.getMethods()) {
                methods.put(method.getMethodDescriptor().getFullMethodName(), method);
            }
        }
    }

    private static Metadata.Key<String> key(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }

    /** Blocks until the call is over. */
    void call(MethodDescriptor<?, ?> method, HttpExchange exchange) {
        Context.CancellableContext context;
        try {
            context = context(exchange);
        } catch (StatusRuntimeException e) {
            Status status = e.getStatus();
            exchange.respond(
                    HttpEndpoints.Response.json(
                            GatewayJson.httpStatus(status), GatewayJson.error(status)));
            return;
        }
        var metadata = new Metadata();
        METADATA.forEach((header, key) ->
                exchange.request().header(header).ifPresent(value -> metadata.put(key, value)));
        String name = method.getFullMethodName();
        new GatewayCall<>(
                        methods.get(name),
                        exchange,
                        context,
                        tracers.newServerStreamTracer(name, metadata))
                .run(metadata, new JsonObjects(exchange.body(), limits.messageBytesMax()));
    }

    private static Context.CancellableContext context(HttpExchange exchange) {
        Optional<String> header = exchange.request().header("grpc-timeout");
        if (header.isEmpty()) {
            return Context.ROOT.withCancellation();
        }
        Matcher timeout = TIMEOUT.matcher(header.get());
        if (!timeout.matches()) {
            throw GatewayJson.invalid("invalid grpc-timeout: " + header.get());
        }
        return Context.ROOT.withDeadlineAfter(
                Long.parseLong(timeout.group(1)),
                TIMEOUT_UNITS.get(timeout.group(2)),
                exchange.timer());
    }
}
