package io.trireme.deploy.command.run;

import com.codahale.metrics.MetricRegistry;

import io.trireme.client.ApiClient;
import io.trireme.client.tls.TlsContexts;
import io.trireme.config.loop.FeatureLoops;
import io.trireme.config.pki.CertificateCheck;
import io.trireme.deploy.command.Foreground;
import io.trireme.deploy.command.WaitOption;
import io.trireme.node.hollow.HollowNode;
import io.trireme.node.hollow.HollowNodeConfig;
import io.trireme.operations.certificates.Reloaded;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

import javax.net.ssl.SSLContext;

/** Runs hollow nodes in the foreground, all in one process. */
@Command(
        name = "hollow-nodes",
        description = "Runs nodes that report pods as running but run no containers.",
        mixinStandardHelpOptions = true)
public final class HollowNodesCommand implements Callable<Integer> {
    private static final Logger log = LoggerFactory.getLogger(HollowNodesCommand.class);
    private static final Duration RELOAD_PAUSE = Duration.ofSeconds(1);

    @Option(
            names = "--server",
            required = true,
            paramLabel = "URL",
            description = "an API server or a balancer; repeat for each address")
    private List<URI> servers = List.of();

    @Option(
            names = "--pki-dir",
            required = true,
            paramLabel = "DIR",
            description = "holds ca.crt and, for each node, node-NAME.crt and node-NAME.key")
    private Path pki;

    @Option(
            names = "--lease-renewal",
            paramLabel = "DURATION",
            converter = WaitOption.Converter.class,
            description = "how often a node renews its Lease (default: 10s)")
    private Duration leaseRenewal = Duration.ofSeconds(10);

    @Option(
            names = "--first-index",
            paramLabel = "N",
            description = "the first node's index; fixes its pod addresses (default: 0)")
    private int firstIndex;

    @Option(
            names = "--agent-watches",
            description = "also hold all watches of a real agent, to load the servers as it does")
    private boolean agentWatches;

    @Parameters(arity = "1..*", paramLabel = "NAME", description = "the nodes' names")
    private List<String> names = List.of();

    @Override
    public Integer call() throws IOException, InterruptedException {
        var _ = CarrierThreads.adaptToLoad();
        var metrics = new MetricRegistry();
        Deque<AutoCloseable> opened = new ArrayDeque<>();
        var spread = ServerSpread.awaitReady(servers, tls(names.getFirst()));
        var startup = new HollowNodeStartup();
        var transports = new ArrayList<ReconnectingTransport>();
        for (int i = 0; i < names.size(); i++) {
            String name = names.get(i);
            int index = i;
            var files =
                    List.of(
                            pki.resolve("ca.crt"),
                            pki.resolve("node-" + name + ".crt"),
                            pki.resolve("node-" + name + ".key"));
            var transport =
                    new ReconnectingTransport(
                            Reloaded.read(files, () -> tls(name)),
                            tls -> spread.connect(index, tls));
            transports.add(transport);
            opened.push(transport);
            var client = new ApiClient(transport);
            var random = new SecureRandom();
            var node =
                    HollowNode.open(
                            new HollowNodeConfig(
                                    name, firstIndex + i, Map.of(), leaseRenewal, agentWatches),
                            client,
                            InstantSource.system(),
                            random,
                            metrics);
            opened.push(node);
            startup.add(name, node, client);
        }
        if (agentWatches) {
            startup.openAgentWatches().forEach(opened::push);
        }
        var reloading =
                FeatureLoops.of(
                        "certificate-reload",
                        "cannot reload the nodes' certificates",
                        RELOAD_PAUSE,
                        () -> {
                            for (ReconnectingTransport transport : transports) {
                                transport.refresh();
                            }
                            // Thousands of nodes are for measurements, which the reading must not
                            // disturb.
                            return RELOAD_PAUSE.plusMillis(10L * transports.size());
                        });
        opened.push(reloading);
        reloading.start();
        // The scale benchmark waits for this message.
        log.atInfo().addKeyValue("nodes", names).log("hollow nodes started");
        Foreground.run(() -> {
            while (!opened.isEmpty()) {
                opened.pop().close();
            }
        });
        return 0;
    }

    private SSLContext tls(String name) throws IOException {
        Path ca = pki.resolve("ca.crt");
        Path certificate = pki.resolve("node-" + name + ".crt");
        Path key = pki.resolve("node-" + name + ".key");
        CertificateCheck.require(ca, certificate, key, InstantSource.system().instant());
        return TlsContexts.mutual(ca, certificate, key);
    }
}
