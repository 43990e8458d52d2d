package io.trireme.node.dns;

import static org.awaitility.Awaitility.await;

import com.codahale.metrics.Counter;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.handler.codec.dns.DnsRecordType;
import io.trireme.client.ObjectKey;
import io.trireme.node.kubelet.reference.FakeNode;
import io.trireme.node.linux.Commands;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A DNS server on a free loopback port, with its own fake API server and event loop. */
final class LoopbackDns implements AutoCloseable {
    static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");

    final FakeNode node = new FakeNode();
    final ServiceDirectory directory = new ServiceDirectory(node.context);
    final Forwarder forwarder;
    final InetSocketAddress address;
    volatile boolean outsideNamesAllowed = true;

    private final EventLoopGroup loops =
            new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final Responder responder;
    private DnsListener listener;

    LoopbackDns(String domain, Duration upstreamTimeout) throws IOException {
        EventLoop loop = loops.next();
        var config =
                new ClusterDnsConfig(InetAddress.ofLiteral("10.96.0.10"), domain, Optional.empty());
        var metrics = new DnsMetrics(node.context.metrics());
        forwarder = new Forwarder(new DnsClient(loop, upstreamTimeout), metrics);
        var zone = new ZoneCache(config, directory, new Random(1));
        // The clock stands still, so a client's rate is a number of queries.
        var rates = new QueryRates(config.address(), () -> 0);
        responder =
                new Responder(
                        new Resolver(zone, forwarder, _ -> outsideNamesAllowed), metrics, rates);
        address = listen(loop, 20);
    }

    /** A port that is free for TCP may be taken for UDP. */
    private InetSocketAddress listen(EventLoop loop, int attempts) throws IOException {
        InetSocketAddress free;
        try (var socket = new ServerSocket(0, 1, LOOPBACK)) {
            free = new InetSocketAddress(LOOPBACK, socket.getLocalPort());
        }
        try {
            listener = DnsListener.open(free, loop, responder, _ -> true);
            return free;
        } catch (IOException e) {
            if (attempts == 0) {
                throw e;
            }
            return listen(loop, attempts - 1);
        }
    }

    void putService(String name, String spec) throws InterruptedException {
        node.put(Service.class, name, "`spec`:{" + spec + "}");
        var services = node.context.informers().informer(Service.class);
        await().pollDelay(Duration.ZERO)
                .until(() -> services.find(new ObjectKey("ns", name)).isPresent());
    }

    void addSlice(String service, String members) {
        String name = service + "-" + node.server.revision();
        node.server.add(
                FakeNode.parse(
                        EndpointSlice.class,
                        """
                        {`metadata`:{`namespace`:`ns`,`name`:`%s`,`labels`:{`kubernetes.io/service-name`:`%s`,
                        `service.kubernetes.io/headless`:``}},%s}\
                        """
                                .formatted(name, service, members)));
        var slices = node.context.informers().informer(EndpointSlice.class);
        await().pollDelay(Duration.ZERO)
                .until(() -> slices.find(new ObjectKey("ns", name)).isPresent());
    }

    /** Adds a headless Service with this many addresses. */
    void addHeadless(String name, int count) throws InterruptedException {
        putService(name, "`clusterIP`:`None`");
        addSlice(
                name,
                IntStream.range(0, count)
                        .mapToObj(i -> "{`addresses`:[`10.9.0." + i + "`]}")
                        .collect(Collectors.joining(",", "`endpoints`:[", "]")));
    }

    /** Runs dig, from the package bind9-dnsutils, against this server. */
    String dig(String arguments) throws InterruptedException {
        return new Commands()
                .run(
                        ("dig -r @127.0.0.1 -p "
                                        + address.getPort()
                                        + " +tries=1 +time=20 "
                                        + arguments)
                                .split(" +", -1));
    }

    /** Returns the status and the sorted answer records, each as type and data. */
    String summary(String arguments) throws InterruptedException {
        String output = dig("+noall +comments +answer " + arguments);
        var status =
                Pattern.compile("status: (\\w+)")
                        .matcher(output)
                        .results()
                        .map(match -> match.group(1));
        var records =
                output.lines()
                        .filter(line -> !line.isEmpty() && !line.startsWith(";"))
                        .map(line -> line.split("\\s+IN\\s+", 2)[1].replaceAll("\\s+", " "))
                        .sorted();
        return Stream.concat(status, records).collect(Collectors.joining("; "));
    }

    /** Forwards queries on behalf of a client, and counts those that fail at once. */
    int countRejected(String client, List<String> names) throws Exception {
        Callable<Integer> forwardAll =
                () -> {
                    var answers = new ArrayList<Answer>();
                    for (String name : names) {
                        var query =
                                new UpstreamQuery(
                                        new Question(name, DnsRecordType.A),
                                        Optional.empty(),
                                        false);
                        forwarder.forward(query, InetAddress.ofLiteral(client), answers::add);
                    }
                    return answers.size();
                };
        return loops.submit(forwardAll).get();
    }

    /** Asks for a cluster name on behalf of a client, and counts the responses. */
    int countResponses(String client, int queries) throws Exception {
        Callable<Integer> askAll =
                () -> {
                    var query =
                            Unpooled.wrappedBuffer(bytes(query(1, "dns-version.cluster.local.")));
                    var responses = new AtomicInteger();
                    for (int i = 0; i < queries; i++) {
                        responder.respond(
                                query,
                                InetAddress.ofLiteral(client),
                                false,
                                response -> {
                                    response.release();
                                    responses.incrementAndGet();
                                });
                    }
                    return responses.get();
                };
        return loops.submit(askAll).get();
    }

    long count(String metricPrefix) {
        return node
                .context
                .metrics()
                .getCounters((name, _) -> name.startsWith(metricPrefix))
                .values()
                .stream()
                .mapToLong(Counter::getCount)
                .sum();
    }

    static byte[] bytes(Message message) {
        return ByteBufUtil.getBytes(
                MessageEncoder.encode(message, Message.BYTES_MAX, Unpooled.buffer()));
    }

    static Message query(int id, String name) {
        return new Message(
                id,
                Message.RECURSION_DESIRED,
                Optional.of(new Question(name, DnsRecordType.A)),
                Answer.EMPTY,
                Optional.empty());
    }

    @Override
    public void close() {
        listener.close();
        loops.shutdownGracefully(0, 5, TimeUnit.SECONDS).awaitUninterruptibly();
        node.close();
    }
}
