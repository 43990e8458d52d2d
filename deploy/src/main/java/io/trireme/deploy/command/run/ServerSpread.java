package io.trireme.deploy.command.run;

import io.trireme.client.ApiCall;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

import javax.net.ssl.SSLContext;

/**
 * Spreads hollow nodes over the servers that were ready at their start. The others are fallbacks.
 */
record ServerSpread(List<URI> ready, List<URI> all) {
    private static final Logger log = LoggerFactory.getLogger(ServerSpread.class);
    private static final Duration READY_POLL = Duration.ofMillis(250);

    /** The kubelet's timeout for a heartbeat. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    /** Waits for at least one server: the nodes and servers of a local cluster start together. */
    static ServerSpread awaitReady(List<URI> servers, SSLContext tls) throws InterruptedException {
        log.atInfo().addKeyValue("servers", servers).log("waiting until a server is ready");
        var probes =
                servers.stream()
                        .map(server ->
                                new HttpTransport(HttpTransportConfig.of(List.of(server), tls)))
                        .toList();
        try {
            while (true) {
                var ready = new ArrayList<URI>();
                for (int i = 0; i < servers.size(); i++) {
                    if (isReady(probes.get(i))) {
                        ready.add(servers.get(i));
                    }
                }
                if (!ready.isEmpty()) {
                    return new ServerSpread(List.copyOf(ready), servers);
                }
                Thread.sleep(READY_POLL);
            }
        } finally {
            probes.forEach(HttpTransport::close);
        }
    }

    /**
     * Returns a node's transport. One call opens its connection; concurrent first calls would each
     * open one.
     */
    HttpTransport connect(int node, SSLContext tls) throws InterruptedException {
        var transport = HttpTransport.oneOfMany(HttpTransportConfig.of(order(node), tls), PATIENCE);
        var _ = isReady(transport);
        return transport;
    }

    List<URI> order(int node) {
        var preferred = new ArrayList<>(ready);
        Collections.rotate(preferred, -node);
        // The nodes of a lost server spread over all others, as agents do.
        Collections.rotate(preferred.subList(1, preferred.size()), node / preferred.size());
        return Stream.concat(preferred.stream(), all.stream()).distinct().toList();
    }

    private static boolean isReady(HttpTransport transport) throws InterruptedException {
        try {
            return transport.call(ApiCall.get("/readyz")).status() == 200;
        } catch (ApiUnreachableException e) {
            log.atDebug().setCause(e).log("server is not responding");
            return false;
        }
    }
}
