package io.trireme.chaostests.machines;

import io.trireme.common.ports.FreePorts;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * Where one server runs.
 *
 * @param host where its peers reach it
 * @param etcdPort on its loopback
 * @param namespace empty if it is on everybody's loopback
 * @param relays to a loopback of its own
 * @param etcd where clients reach the store
 * @param api where clients reach the API server
 */
record Machine(
        String name,
        String host,
        int raftPort,
        int apiPort,
        int etcdPort,
        Optional<String> namespace,
        List<NamespaceRelay> relays,
        URI etcd,
        URI api)
        implements AutoCloseable {
    private static final String LOOPBACK = "127.0.0.1";

    private static final int ETCD_PORT = 2379;
    private static final int API_PORT = 6443;

    static Machine make(int index, Optional<Namespaces> namespaces) throws IOException {
        String name = "server-" + (index + 1);
        if (namespaces.isEmpty()) {
            var ports = new FreePorts(RandomGenerator.getDefault());
            int apiPort = ports.next();
            int etcdPort = ports.next();
            return new Machine(
                    name,
                    LOOPBACK,
                    ports.next(),
                    apiPort,
                    etcdPort,
                    Optional.empty(),
                    List.of(),
                    door(etcdPort),
                    door(apiPort));
        }
        var namespace = namespaces.get().name(index);
        var etcd = NamespaceRelay.start(namespace, ETCD_PORT);
        var api = NamespaceRelay.start(namespace, API_PORT);
        return new Machine(
                name,
                namespaces.get().address(index),
                2380,
                API_PORT,
                ETCD_PORT,
                Optional.of(namespace),
                List.of(etcd, api),
                door(etcd.address().getPort()),
                door(api.address().getPort()));
    }

    private static URI door(int port) {
        return URI.create("https://" + LOOPBACK + ":" + port);
    }

    /** As {@code trireme pki --server} wants them. */
    String certificateNames() {
        return name + "=" + LOOPBACK + (host.equals(LOOPBACK) ? "" : "," + host);
    }

    /** What stands before a command that is to run here. */
    List<String> commandPrefix() {
        return namespace.map(ns -> List.of("ip", "netns", "exec", ns)).orElse(List.of());
    }

    String configuration(String clusterId, Path data, Path pki, List<Machine> all) {
        return """
        name: %s
        cluster-id: %s
        data-dir: %s
        pki-dir: %s
        members:
        %s
        api-bind: 127.0.0.1:%d
        etcd-bind: 127.0.0.1:%d
        """
                .formatted(
                        name,
                        clusterId,
                        data,
                        pki,
                        all.stream()
                                .map(each ->
                                        "  %s: %s:%d"
                                                .formatted(each.name, each.host, each.raftPort))
                                .collect(Collectors.joining("\n")),
                        apiPort,
                        etcdPort);
    }

    @Override
    public void close() throws IOException {
        for (NamespaceRelay relay : relays) {
            relay.close();
        }
    }
}
