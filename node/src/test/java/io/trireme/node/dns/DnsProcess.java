package io.trireme.node.dns;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Service;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.trireme.client.events.EventRecorder;
import io.trireme.node.NodeContext;
import io.trireme.node.kubelet.reference.FakeNode;
import io.trireme.node.linux.KernelMonitor;
import io.trireme.node.linux.SocketNamespace;
import io.trireme.node.network.DnsGate;

import java.net.InetAddress;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/**
 * A process that runs {@link ClusterDns} on a fake cluster of the nodes 192.0.2.1 to 192.0.2.3. The
 * Service {@code web} has the address 10.96.1.N on node N, which shows who answered.
 */
final class DnsProcess {
    private DnsProcess() {}

    /** The argument is the node's number. The API server is reachable after a line of input. */
    public static void main(String[] arguments) throws Exception {
        int number = Integer.parseInt(arguments[0]);
        var node = new FakeNode();
        node.put(Service.class, "web", "`spec`:{`clusterIP`:`10.96.1." + number + "`}");
        for (int i = 1; i <= 3; i++) {
            node.server.add(
                    FakeNode.parse(
                            Node.class,
                            """
                            {`metadata`:{`name`:`n%1$d`},`status`:{`addresses`:[{`type`:`InternalIP`,`address`:`192.0.2.%1$d`}],
                            `conditions`:[{`type`:`Ready`,`status`:`True`}]}}\
                            """
                                    .formatted(i)));
        }
        var reachable = new CompletableFuture<Void>();
        node.server.intercept(_ -> reachable.join());
        var context =
                new NodeContext(
                        "n" + number,
                        InetAddress.ofLiteral("192.0.2." + number),
                        node.client,
                        node.context.informers(),
                        EventRecorder.NONE,
                        new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory()),
                        InstantSource.system(),
                        new Random(),
                        node.context.metrics());
        try (var kernel = new KernelMonitor(SocketNamespace.OF_THIS_PROCESS);
                var dns =
                        ClusterDns.open(
                                new ClusterDnsConfig(
                                        InetAddress.ofLiteral("10.96.0.10"),
                                        "cluster.local",
                                        Optional.empty()),
                                context,
                                DnsGate.OPEN)) {
            dns.watch(kernel);
            dns.health().onChange(() -> System.out.println(dns.health().health()));
            System.out.println("opened");
            if (System.in.read() >= 0) {
                reachable.complete(null);
                System.in.transferTo(System.err);
            }
        }
        System.exit(0);
    }
}
