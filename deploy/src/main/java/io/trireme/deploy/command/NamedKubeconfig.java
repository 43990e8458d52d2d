package io.trireme.deploy.command;

import io.trireme.api.io.KubeconfigContext;
import io.trireme.api.pem.Pem;
import io.trireme.client.ApiResponse;
import io.trireme.deploy.cluster.LocalCluster;
import io.trireme.deploy.config.ConfigException;
import io.trireme.deploy.config.HostPort;
import io.trireme.deploy.config.ServerConfig;
import io.trireme.deploy.install.MachineFiles;
import io.trireme.deploy.pki.ApiAccess;
import io.trireme.deploy.pki.ClusterPki;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The {@code --kubeconfig} of a command that works only on this machine's clusters. Its current
 * context must name the cluster that the command has chosen. The CA alone does not show that,
 * because a restored cluster has the CA of its original.
 *
 * @param cas empty if the file has none
 */
record NamedKubeconfig(Path file, HostPort server, List<X509Certificate> cas) {
    private static final int HTTPS_PORT = 443;

    static void requireOf(Path file, LocalCluster cluster) throws IOException {
        // Scripts pass the options of `up` to every command, also to remove a damaged cluster.
        if (file.equals(cluster.kubeconfig())
                && (Files.notExists(file) || Files.notExists(cluster.admin().ca()))) {
            return;
        }
        NamedKubeconfig named = read(file);
        var layout = cluster.layout();
        boolean same =
                named.trusts(cluster.admin().ca())
                        && (named.isAt(layout.balancer())
                                || layout.servers().stream().anyMatch(one -> named.isAt(one.api()))
                                || named.hasMember(
                                        cluster.configuration(layout.servers().getFirst().name())));
        if (!same) {
            throw named.mismatch("the cluster in " + cluster.folder());
        }
    }

    static void requireOf(Path file, ServerConfig config) throws IOException {
        NamedKubeconfig named = read(file);
        Stream<HostPort> own =
                Stream.of(
                        config.apiBind().reachedHere(),
                        config.ownApi(),
                        config.apiAdvertise(),
                        config.apiForClients());
        if (!named.trusts(config.clientCa())
                || !(own.anyMatch(named::isAt) || named.hasMember(config))) {
            throw named.mismatch("the cluster of the server " + config.name());
        }
    }

    /** The CA is enough here, because a worker's commands only examine that worker. */
    static void requireOfWorker(Path file, MachineFiles files) throws IOException {
        NamedKubeconfig named = read(file);
        if (!named.trusts(files.agentData().resolve("agent/ca.crt"))) {
            throw named.mismatch("the cluster of this worker");
        }
    }

    private static NamedKubeconfig read(Path file) {
        try {
            var context = KubeconfigContext.read(file);
            URI url = URI.create(context.server());
            Optional<HostPort> server =
                    Optional.ofNullable(url.getHost())
                            .flatMap(
                                    host ->
                                            HostPort.parse(
                                                    host
                                                            + ":"
                                                            + (url.getPort() < 0
                                                                    ? HTTPS_PORT
                                                                    : url.getPort())));
            return new NamedKubeconfig(
                    file,
                    server.orElseThrow(
                            () -> new IllegalArgumentException("its server is not a URL")),
                    context.findCa().map(Pem::certificates).orElse(List.of()));
        } catch (IOException | IllegalArgumentException e) {
            throw new ConfigException(
                    "cannot read --kubeconfig %s: %s; nothing was changed"
                            .formatted(
                                    file, Files.notExists(file) ? "no such file" : e.getMessage()),
                    e);
        }
    }

    /** During a CA rotation, either side may have two CAs. */
    private boolean trusts(Path ca) throws IOException {
        return cas.isEmpty()
                || !Collections.disjoint(cas, Pem.certificates(Files.readAllBytes(ca)));
    }

    private boolean isAt(HostPort address) {
        return address.equals(server)
                || (server.host().equals("localhost")
                        && address.equals(new HostPort("127.0.0.1", server.port())));
    }

    /** Asks an address that the configuration lacks, such as a load balancer's, for its members. */
    private boolean hasMember(ServerConfig config) throws IOException {
        var admin = ClusterPki.admin(config.pkiDir()).require("copy the operator's admin.* there");
        try {
            ApiResponse response = ApiAccess.of(server, admin).get("/trireme/v1/members");
            return JsonMapper.shared()
                    .readTree(response.body())
                    .path("members")
                    .valueStream()
                    .map(member -> HostPort.parse(member.path("address").asString("")))
                    .anyMatch(Optional.of(config.raftBind())::equals);
        } catch (IOException | JacksonException e) {
            throw new ConfigException(
                    "cannot tell which cluster --kubeconfig %s names: %s. Nothing was changed. Omit the flag to work on the cluster of the server %s"
                            .formatted(file, e.getMessage(), config.name()),
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    private ConfigException mismatch(String chosen) {
        return new ConfigException(
                "--kubeconfig %s names the cluster at %s, whose address or CA differs from %s. Nothing was changed. This command works only on this machine's clusters: choose one with --dir, or run it on a server of the other cluster"
                        .formatted(file, server, chosen));
    }
}
