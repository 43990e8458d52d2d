package io.trireme.deploy.command;

import io.trireme.config.HostPort;
import io.trireme.config.ServerConfig;
import io.trireme.config.admin.Endpoint;
import io.trireme.config.admin.ServerDiscovery.Server;
import io.trireme.machine.cluster.ClusterLayout;
import io.trireme.machine.cluster.LocalCluster;
import io.trireme.machine.cluster.LocalStatus;
import io.trireme.operations.address.Membership;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** A cluster whose files are on this machine. */
public sealed interface OwnCluster {
    String name();

    /** The configurations of the servers on this machine. */
    List<ServerConfig> configurations();

    Path pkiDir();

    Path ca();

    /** The address at which this machine calls the API. */
    HostPort api();

    /** Every address of the API that the files name. */
    List<HostPort> addresses();

    /** The addresses at which other machines reach the servers on this one. */
    List<HostPort> advertised();

    List<Server> servers(Duration timeout) throws IOException, InterruptedException;

    /** Whether its addresses lead to something else while it is stopped. */
    default boolean isDisplaced() {
        return this instanceof Local(var cluster) && cluster.processes().isDisplaced();
    }

    /** A cluster of {@code trireme up}. */
    record Local(LocalCluster cluster) implements OwnCluster {
        /**
         * Scripts pass the options of {@code up} to every command, also to remove a damaged
         * cluster.
         */
        boolean isDamagedWith(Path kubeconfig) throws IOException {
            return kubeconfig.toAbsolutePath().normalize().equals(cluster.kubeconfig())
                    && (Files.notExists(kubeconfig) || Files.notExists(ca()));
        }

        @Override
        public String name() {
            return "the cluster in " + cluster.folder();
        }

        @Override
        public List<ServerConfig> configurations() {
            return cluster.layout().servers().stream()
                    .map(one -> cluster.configuration(one.name()))
                    .toList();
        }

        @Override
        public Path pkiDir() {
            return ca().getParent();
        }

        @Override
        public Path ca() {
            return cluster.admin().ca();
        }

        @Override
        public HostPort api() {
            return cluster.layout().balancer();
        }

        @Override
        public List<HostPort> addresses() {
            return Stream.concat(Stream.of(api()), advertised().stream()).toList();
        }

        @Override
        public List<HostPort> advertised() {
            return cluster.layout().servers().stream().map(ClusterLayout.Member::api).toList();
        }

        @Override
        public List<Server> servers(Duration timeout) throws IOException {
            return LocalStatus.servers(cluster, Endpoint.adminTls(pkiDir()));
        }
    }

    /** The cluster of a server's configuration file. */
    record OfServer(Path file) implements OwnCluster {
        ServerConfig config() {
            return ServerConfig.load(file, List.of());
        }

        @Override
        public String name() {
            return "the cluster of the server " + config().name();
        }

        @Override
        public List<ServerConfig> configurations() {
            return List.of(config());
        }

        @Override
        public Path pkiDir() {
            return config().pkiDir();
        }

        @Override
        public Path ca() {
            return config().clientCa();
        }

        @Override
        public HostPort api() {
            return config().ownApi();
        }

        @Override
        public List<HostPort> addresses() {
            ServerConfig config = config();
            return List.of(
                    config.apiBind().reachedHere(),
                    config.ownApi(),
                    config.apiAdvertise(),
                    config.apiForClients());
        }

        @Override
        public List<HostPort> advertised() {
            return List.of(Membership.advertisedApi(config()));
        }

        @Override
        public List<Server> servers(Duration timeout) throws IOException, InterruptedException {
            ServerConfig config = config();
            return Membership.discovery(config, Endpoint.adminTls(config.pkiDir()), timeout)
                    .servers();
        }
    }
}
