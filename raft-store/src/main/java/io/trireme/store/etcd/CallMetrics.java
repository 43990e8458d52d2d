package io.trireme.store.etcd;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;

import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;

/**
 * The call metrics of the etcd API, as etcd counts them (go-grpc-prometheus), so that its
 * dashboards and alerts work. Only implemented methods are counted, so a client cannot add label
 * values.
 */
public final class CallMetrics {
    private final SortedMap<String, Counts> methods = new TreeMap<>();
    private final LongAdder receivedBytes = new LongAdder();
    private final LongAdder sentBytes = new LongAdder();
    private final LongAdder shed;

    CallMetrics(Collection<ServerServiceDefinition> services, LongAdder shed) {
        this.shed = shed;
        for (ServerServiceDefinition service : services) {
            for (var method : service.getMethods()) {
                MethodDescriptor<?, ?> descriptor = method.getMethodDescriptor();
                methods.put(descriptor.getFullMethodName(), new Counts(descriptor));
            }
        }
    }

    /**
     * One method's calls since the server started.
     *
     * @param service as in {@code etcdserverpb.KV}
     * @param type {@code unary}, {@code client_stream}, {@code server_stream} or {@code
     *     bidi_stream}
     * @param received messages from clients, one for each unary call
     * @param handled completed calls, by their status code as Go spells it ({@code OK}, {@code
     *     InvalidArgument}); {@code OK} is always present
     */
    public record MethodCalls(
            String service,
            String method,
            String type,
            long started,
            long received,
            long sent,
            SortedMap<String, Long> handled) {
        public MethodCalls {
            handled = Collections.unmodifiableSortedMap(new TreeMap<>(handled));
        }
    }

    /** All methods, in the order of their names. */
    public List<MethodCalls> methods() {
        return methods.values().stream().map(Counts::read).toList();
    }

    /** The size of all messages from clients, uncompressed and without framing. */
    public long receivedBytes() {
        return receivedBytes.sum();
    }

    /** The size of all messages to clients, uncompressed and without framing. */
    public long sentBytes() {
        return sentBytes.sum();
    }

    /** The KV calls that were dropped before they had any effect. */
    public long shedCalls() {
        return shed.sum();
    }

    ServerStreamTracer.Factory tracers() {
        return new ServerStreamTracer.Factory() {
            @Override
            public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
                Counts counts = methods.get(method);
                return counts == null ? new ServerStreamTracer() {} : new Call(counts);
            }
        };
    }

    private static final class Counts {
        private final MethodDescriptor<?, ?> method;
        private final LongAdder started = new LongAdder();
        private final LongAdder received = new LongAdder();
        private final LongAdder sent = new LongAdder();
        private final Map<Status.Code, LongAdder> handled = new EnumMap<>(Status.Code.class);

        private Counts(MethodDescriptor<?, ?> method) {
            this.method = method;
            for (Status.Code code : Status.Code.values()) {
                handled.put(code, new LongAdder());
            }
        }

        private MethodCalls read() {
            var ended = new TreeMap<String, Long>();
            handled.forEach((code, count) -> {
                if (count.sum() > 0 || code == Status.Code.OK) {
                    ended.put(text(code), count.sum());
                }
            });
            return new MethodCalls(
                    method.getServiceName(),
                    method.getBareMethodName(),
                    text(method.getType()),
                    started.sum(),
                    received.sum(),
                    sent.sum(),
                    ended);
        }
    }

    private static String text(MethodDescriptor.MethodType type) {
        return switch (type) {
            case UNARY -> "unary";
            case CLIENT_STREAMING -> "client_stream";
            case SERVER_STREAMING -> "server_stream";
            case BIDI_STREAMING, UNKNOWN -> "bidi_stream";
        };
    }

    private static String text(Status.Code code) {
        return switch (code) {
            case OK -> "OK";
            case CANCELLED -> "Canceled";
            default ->
                    Arrays.stream(code.name().split("_", -1))
                            .map(word ->
                                    word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
                            .collect(Collectors.joining());
        };
    }

    /** Traces one call in the transport, which also sees client disconnects. */
    private final class Call extends ServerStreamTracer {
        private final Counts counts;

        private Call(Counts counts) {
            this.counts = counts;
            counts.started.increment();
        }

        @Override
        public void inboundMessage(int number) {
            counts.received.increment();
        }

        @Override
        public void outboundMessage(int number) {
            counts.sent.increment();
        }

        @Override
        public void inboundUncompressedSize(long bytes) {
            receivedBytes.add(bytes);
        }

        @Override
        public void outboundUncompressedSize(long bytes) {
            sentBytes.add(bytes);
        }

        @Override
        public void streamClosed(Status status) {
            counts.handled.get(status.getCode()).increment();
        }
    }
}
