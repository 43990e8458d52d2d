package io.trireme.deploy.command;

import io.trireme.config.ConfigException;
import io.trireme.config.HostPort;
import io.trireme.config.ServerConfig;
import io.trireme.config.admin.RejectedException;
import io.trireme.config.pki.ClusterPki;
import io.trireme.config.pki.ClusterPki.ClientFiles;
import io.trireme.machine.cluster.LocalCluster;
import io.trireme.operations.address.Membership;
import io.trireme.store.etcd.EtcdTls;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * The etcd API endpoints of a cluster, and the client credentials for them.
 *
 * @param clusterId of the cluster
 * @param addresses by the server's name, in the order in which they are tried
 */
public record EtcdEndpoints(
        String clusterId, SequencedMap<String, HostPort> addresses, EtcdTls tls) {
    public EtcdEndpoints {
        addresses = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(addresses));
    }

    /**
     * All doors of a local cluster.
     *
     * @throws ConfigException if it has none, or a file of the client is missing
     */
    static EtcdEndpoints of(LocalCluster cluster) {
        var doors = new LinkedHashMap<String, HostPort>();
        cluster.layout()
                .servers()
                .forEach(server -> server.etcd().ifPresent(door -> doors.put(server.name(), door)));
        if (doors.isEmpty()) {
            throw new RejectedException(
                    "the cluster does not serve the etcd API yet; stop and start it");
        }
        return new EtcdEndpoints(
                cluster.layout().clusterId(),
                doors,
                tls(cluster.etcdClient().require("stop and start the cluster to create it")));
    }

    /**
     * The door of the server here, and after it those that it tells of the others.
     *
     * @throws ConfigException if it has none, or a file of the client is missing
     */
    static EtcdEndpoints of(ServerConfig config) {
        var door =
                config.etcd()
                        .orElseThrow(() ->
                                new ConfigException(
                                        "etcd-bind is missing in the configuration of "
                                                + config.name()));
        var doors = new LinkedHashMap<String, HostPort>();
        doors.put(config.name(), door.bind().reachedHere());
        Membership.etcdAddresses(config).forEach(doors::putIfAbsent);
        return new EtcdEndpoints(
                config.clusterId(),
                doors,
                tls(
                        ClusterPki.etcdClient(config.pkiDir())
                                .require("copy the operator's etcd-client.* there")));
    }

    public static EtcdEndpoints of(ClusterTarget cluster) {
        Optional<ServerConfig> server = cluster.server();
        cluster.requireNotDisplaced();
        return server.map(EtcdEndpoints::of).orElseGet(() -> of(cluster.local()));
    }

    private static EtcdTls tls(ClientFiles client) {
        return new EtcdTls(client.ca(), client.certificate(), client.key());
    }

    /** What is asked at a door. */
    public interface Question<T> {
        T ask(InetSocketAddress door, EtcdTls tls) throws IOException;
    }

    /**
     * Empty if the command must use the Kubernetes API: from another machine, or without {@code
     * etcd-bind}.
     */
    public static Optional<EtcdEndpoints> find(ClusterTarget cluster) {
        return cluster.isRemote()
                        || cluster.server().filter(own -> own.etcd().isEmpty()).isPresent()
                ? Optional.empty()
                : Optional.of(of(cluster));
    }

    /**
     * The answer of the first door that gives one.
     *
     * @throws IOException if none does; says why each did not
     */
    public <T> T firstAnswer(Question<T> question) throws IOException {
        return ask(question, 1).getFirst();
    }

    /**
     * The answers of all doors that give one.
     *
     * @throws IOException if none does; says why each did not
     */
    public <T> List<T> answers(Question<T> question) throws IOException {
        return ask(question, addresses.size());
    }

    private <T> List<T> ask(Question<T> question, int enough) throws IOException {
        List<T> answers = new ArrayList<>();
        List<String> failures = new ArrayList<>();
        for (HostPort door : addresses.values()) {
            try {
                answers.add(question.ask(door.socketAddress(), tls));
            } catch (IOException e) {
                failures.add(e.getMessage());
            }
            if (answers.size() == enough) {
                break;
            }
        }
        if (answers.isEmpty()) {
            throw new IOException(String.join("; ", failures));
        }
        return answers;
    }
}
