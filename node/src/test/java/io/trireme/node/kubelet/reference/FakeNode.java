package io.trireme.node.kubelet.reference;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiTransport;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.events.EventRecorder;
import io.trireme.client.informer.SharedInformers;
import io.trireme.client.json.ObjectCodec;
import io.trireme.client.testing.FakeApiServer;
import io.trireme.node.NodeContext;

import java.net.InetAddress;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;

/** A node's context on a fake API server, with a clock that tests set and a list of its Events. */
public final class FakeNode implements AutoCloseable {
    public static final Map<String, Quantity> ALLOCATABLE =
            Map.of("cpu", new Quantity("3500m"), "memory", new Quantity("1Gi"));

    public final FakeApiServer server = new FakeApiServer(InstantSource.system());
    public final ApiClient client = new ApiClient(server);
    public final AtomicReference<Instant> now =
            new AtomicReference<>(Instant.ofEpochSecond(1_000_000_000));
    public final List<String> events = new CopyOnWriteArrayList<>();
    public final List<String> changedPods = new CopyOnWriteArrayList<>();
    public final NodeContext context;
    public final ReferencedObjects objects;

    public FakeNode() {
        this(UnaryOperator.identity());
    }

    /**
     * @param transport stands between the node and the server
     */
    public FakeNode(UnaryOperator<ApiTransport> transport) {
        var metrics = new MetricRegistry();
        var informers = new SharedInformers(client, new Random(1), metrics);
        informers.start();
        var recorder =
                new EventRecorder() {
                    @Override
                    public void normal(HasMetadata about, String reason, String message) {
                        events.add("Normal " + reason + ": " + message);
                    }

                    @Override
                    public void warning(HasMetadata about, String reason, String message) {
                        events.add("Warning " + reason + ": " + message);
                    }
                };
        context =
                new NodeContext(
                        "n1",
                        InetAddress.getLoopbackAddress(),
                        client.through(transport),
                        informers,
                        recorder,
                        new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory()),
                        now::get,
                        new Random(1),
                        metrics);
        objects = ReferencedObjects.open(context, changedPods::add);
    }

    /** Reads JSON that is written with backticks for quotes. */
    public static <T> T parse(Class<T> type, String json) {
        return ObjectCodec.read(json.replace('`', '"').getBytes(UTF_8), type);
    }

    /** Returns the pod {@code ns/web} with the given members of its spec. */
    public static Pod pod(String uid, String spec) {
        return parse(
                Pod.class,
                "{`metadata`:{`namespace`:`ns`,`name`:`web`,`uid`:`"
                        + uid
                        + "`},`spec`:{"
                        + spec
                        + "}}");
    }

    /** Creates or replaces an object in the namespace {@code ns}. */
    public <T extends HasMetadata> void put(Class<T> type, String name, String members)
            throws InterruptedException {
        T object =
                parse(
                        type,
                        "{`metadata`:{`namespace`:`ns`,`name`:`" + name + "`}," + members + "}");
        if (client.resource(type).find("ns", name).isPresent()) {
            client.resource(type).update(object);
        } else {
            server.add(object);
        }
    }

    public void becomeUnreachable() {
        server.intercept(_ -> {
            throw ApiUnreachableException.withoutEffect("connection refused", null);
        });
        server.breakWatches();
    }

    @Override
    public void close() {
        objects.close();
        context.informers().close();
        server.close();
        var _ = context.eventLoops().shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }
}
