package io.trireme.server;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;

import io.trireme.api.GroupResource;
import io.trireme.apiserver.ObjectReader;
import io.trireme.apiserver.chain.WatchCounts;
import io.trireme.apiserver.server.ApiServer;
import io.trireme.config.ServerConfig;
import io.trireme.controllers.nodeipam.ClusterCidrs;
import io.trireme.controllers.nodeipam.NodeIpamLoop;
import io.trireme.operations.status.Capacity;
import io.trireme.operations.status.Capacity.Use;
import io.trireme.serving.ClientLimits;

/** The reader of this server's use of its limits. It reads only counters, on any thread. */
record CapacityMeter(
        ServerConfig config, ApiServer api, ObjectReader objects, MetricRegistry metrics) {
    private static final GroupResource NODES = new GroupResource("", "nodes");

    Capacity.Report read() {
        WatchCounts watches = api.watches();
        long connections = gauge("trireme_apiserver_connections");
        int nodesMax =
                config.network()
                        .clusterCidrs()
                        .filter(_ -> !config.controllers().disabled().contains(NodeIpamLoop.NAME))
                        .map(ClusterCidrs::nodesMax)
                        .orElse(0);
        return new Capacity.Report(
                new Use(watches.ofNodes(), watches.limit()),
                new Use(watches.ofOthers(), watches.limit()),
                new Use(connections, config.apiConnectionsMax()),
                new Use(connections, ClientLimits.OF_THIS_PROCESS.filesForConnections()),
                new Use(
                        gauge("trireme_object_memory_bytes"),
                        gauge("trireme_object_memory_limit_bytes")),
                new Use(objects.count(NODES, ""), nodesMax));
    }

    private long gauge(String name) {
        return metrics.<Gauge<Number>>gauge(name).getValue().longValue();
    }
}
