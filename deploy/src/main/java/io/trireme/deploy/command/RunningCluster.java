package io.trireme.deploy.command;

import io.trireme.client.http.HttpTransportConfig;
import io.trireme.client.tls.TlsContexts;
import io.trireme.deploy.cluster.LocalCluster;
import io.trireme.deploy.cluster.LocalStatus;
import io.trireme.deploy.config.CommandHint;
import io.trireme.deploy.config.ServerConfig;
import io.trireme.deploy.operations.JsonClient;
import io.trireme.deploy.pki.ClusterPki;
import io.trireme.deploy.pki.ClusterPki.ClientFiles;
import io.trireme.deploy.status.StatusReader;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

import javax.net.ssl.SSLContext;

/** The options of commands that ask a running cluster: the local one, or a server's. */
final class RunningCluster {
    @Mixin private ClusterOptions options;

    @Option(
            names = "--config",
            paramLabel = "CONFIG",
            scope = ScopeType.INHERIT,
            description =
                    "connect to the cluster of this server configuration; the"
                            + " operator's certificates are read from its pki-dir (default: the"
                            + " local cluster if there is one, else /etc/trireme/server.yaml)")
    private Path configuration;

    /**
     * Empty for the local cluster.
     *
     * @throws io.trireme.deploy.config.ConfigException if the configuration is wrong
     */
    Optional<ServerConfig> server() {
        return serverFile().map(file -> ServerConfig.load(file, List.of()));
    }

    Optional<Path> serverFile() {
        Optional<Path> file = Optional.ofNullable(configuration).or(options::installedServer);
        file.ifPresent(options::requireKubeconfigOf);
        return file;
    }

    /** Whether an option names the cluster. */
    boolean isNamed() {
        return configuration != null || options.isGiven();
    }

    boolean isWorker() {
        return configuration == null && options.isWorker();
    }

    /**
     * @throws io.trireme.deploy.config.ConfigException if there is none
     */
    LocalCluster local() throws IOException {
        return options.local();
    }

    /** The configuration that was named, or those of all servers of the local cluster. */
    List<ServerConfig> serversHere() throws IOException {
        Optional<ServerConfig> server = server();
        if (server.isPresent()) {
            return List.of(server.get());
        }
        LocalCluster local = local();
        return local.layout().servers().stream()
                .map(one -> local.configuration(one.name()))
                .toList();
    }

    EtcdEndpoints doors() throws IOException {
        Optional<ServerConfig> server = server();
        return server.isPresent() ? EtcdEndpoints.of(server.get()) : EtcdEndpoints.of(local());
    }

    StatusReader statusReader(Duration timeout) throws IOException {
        Optional<ServerConfig> server = server();
        if (server.isPresent()) {
            ClientFiles admin = ClusterPki.admin(server.get().pkiDir());
            return StatusReader.of(
                    server.get(), tls(admin.require("copy the operator's admin.* there")), timeout);
        }
        LocalCluster local = local();
        return LocalStatus.reader(local, tls(local.admin()), timeout);
    }

    /** A client of the administrator that tries every server, the ready ones first. */
    JsonClient jsonClient() {
        return new JsonClient(
                () -> {
                    List<URI> servers;
                    try (var reader = statusReader(StatusReader.TIMEOUT)) {
                        servers = reader.readApis();
                    }
                    return HttpTransportConfig.of(
                            servers, tls(ClusterPki.admin(AdminEndpoint.of(this).pkiDir())));
                });
    }

    /** For each server by name, a connector of the administrator to that server alone. */
    SortedMap<String, JsonClient.Connector> connectorsByServer()
            throws IOException, InterruptedException {
        SSLContext tls = tls(ClusterPki.admin(AdminEndpoint.of(this).pkiDir()));
        var connectors = new TreeMap<String, JsonClient.Connector>();
        try (var reader = statusReader(StatusReader.TIMEOUT)) {
            for (var server : reader.read().servers()) {
                var api = List.of(URI.create("https://" + server.apiAddress()));
                connectors.put(server.name(), () -> HttpTransportConfig.of(api, tls));
            }
        }
        return connectors;
    }

    /** A command line for the same cluster, to be shown to the user. */
    String hint(String arguments) {
        if (configuration != null) {
            return "trireme " + arguments + " --config " + configuration;
        }
        return serverFile().isPresent()
                ? "trireme " + arguments
                : CommandHint.of(arguments, options.place().folder());
    }

    private static SSLContext tls(ClientFiles admin) {
        return TlsContexts.mutual(admin.ca(), admin.certificate(), admin.key());
    }
}
