package io.trireme.deploy.command;

import io.trireme.api.io.KubeconfigContext;
import io.trireme.client.kubeconfig.KubeconfigCredentials;
import io.trireme.common.pem.Pem;
import io.trireme.config.ConfigException;
import io.trireme.config.HostPort;
import io.trireme.config.ServerConfig;
import io.trireme.config.admin.AdminClient;
import io.trireme.config.admin.Endpoint;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.net.URI;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The context of a kubeconfig that a command was given. Its CA alone does not show which cluster it
 * names, because a restored cluster has the CA of its original.
 *
 * @param source the files, for messages
 * @param cas empty if the context has none
 */
public record NamedKubeconfig(
        String source, KubeconfigContext context, HostPort server, List<X509Certificate> cas) {
    private static final int HTTPS_PORT = 443;

    public static NamedKubeconfig read(List<Path> files, Optional<String> name) {
        String source = files.stream().map(Path::toString).collect(Collectors.joining(":"));
        try {
            var context = KubeconfigContext.read(files, name);
            URI url = URI.create(context.server());
            HostPort server =
                    HostPort.parse(
                                    url.getHost()
                                            + ":"
                                            + (url.getPort() < 0 ? HTTPS_PORT : url.getPort()))
                            .filter(_ ->
                                    "https".equals(url.getScheme())
                                            && url.getHost() != null
                                            && url.getPath().length() <= 1)
                            .orElseThrow(() ->
                                    new IllegalArgumentException(
                                            "the server must be an https:// URL without a path"));
            return new NamedKubeconfig(
                    source,
                    context,
                    server,
                    context.findCa().map(Pem::certificates).orElse(List.of()));
        } catch (IOException | IllegalArgumentException e) {
            throw unusable(source, e);
        }
    }

    private static ConfigException unusable(String source, Exception cause) {
        String reason =
                switch (cause) {
                    case NoSuchFileException e -> "no such file: " + e.getFile();
                    case AccessDeniedException e -> "permission denied: " + e.getFile();
                    default -> cause.getMessage();
                };
        return new ConfigException("cannot use the kubeconfig " + source + ": " + reason, cause);
    }

    public String name() {
        return "%s (context %s)".formatted(server.url(), context.name());
    }

    public Endpoint endpoint() {
        try {
            return new Endpoint(
                    List.of(server.url()),
                    new KubeconfigCredentials(context, InstantSource.system()),
                    Optional.empty());
        } catch (IOException | IllegalArgumentException e) {
            throw unusable(source, e);
        }
    }

    /** Whether the user's certificate has all rights, as that in a pki-dir has. */
    boolean isAdministrator() {
        try {
            return !context.user().has("as")
                    && context.findIdentity()
                            .map(own -> own.chain().getFirst().getSubjectX500Principal().getName())
                            .filter(subject ->
                                    List.of(subject.split(",")).contains("O=system:masters"))
                            .isPresent();
        } catch (IOException | IllegalArgumentException e) {
            throw unusable(source, e);
        }
    }

    /** Whether the files alone show that this is the same cluster. */
    boolean names(OwnCluster cluster) throws IOException {
        HostPort address =
                server.host().equals("localhost")
                        ? new HostPort("127.0.0.1", server.port())
                        : server;
        return !Collections.disjoint(cluster.addresses(), List.of(server, address))
                && trusts(cluster.ca());
    }

    void requireOf(OwnCluster cluster) throws IOException {
        if (!names(cluster)
                && !(trusts(cluster.ca()) && hasMember(cluster.configurations().getFirst()))) {
            throw new ConfigException(
                    "the kubeconfig %s names the cluster at %s, whose address or CA differs from %s. Nothing was changed. Name only one cluster; a command that needs a cluster's files must run on its machine"
                            .formatted(source, server, cluster.name()));
        }
    }

    /** During a CA rotation, either side may have two CAs. */
    boolean trusts(Path ca) throws IOException {
        return cas.isEmpty()
                || !Collections.disjoint(cas, Pem.certificates(Files.readAllBytes(ca)));
    }

    /** Asks an address that the configuration lacks, such as a load balancer's, for its members. */
    private boolean hasMember(ServerConfig config) throws IOException {
        try (var client = new AdminClient(() -> Endpoint.asAdmin(server, config.pkiDir()))) {
            return client.get("/trireme/v1/members", JsonNode.class)
                    .path("members")
                    .valueStream()
                    .map(member -> HostPort.parse(member.path("address").asString("")))
                    .anyMatch(Optional.of(config.raftBind())::equals);
        } catch (IOException e) {
            throw new ConfigException(
                    "cannot tell which cluster the kubeconfig %s names: %s. Nothing was changed. Omit the flag to work on the cluster of the server %s"
                            .formatted(source, e.getMessage(), config.name()),
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }
}
