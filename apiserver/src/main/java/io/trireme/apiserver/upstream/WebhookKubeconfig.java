package io.trireme.apiserver.upstream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.YamlTrees;
import io.trireme.api.kinds.Fields;
import io.trireme.api.pem.PeerCertificates;
import io.trireme.api.pem.Pem;
import io.trireme.api.status.ApiStatusException;
import io.trireme.api.text.TextFiles;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/** The server and credentials of a kubeconfig file's current context. */
final class WebhookKubeconfig {
    private final Path file;
    private final JsonNode user;
    private final URI url;
    private final UpstreamTls tls;

    private WebhookKubeconfig(Path file, JsonNode root) throws IOException {
        this.file = file;
        // Without a current context, client-go uses the cluster and the user that have no name.
        String current = Fields.text(root, "current-context");
        var context = named(root, "context", current);
        var cluster = named(root, "cluster", Fields.text(context, "cluster"));
        if (Fields.text(cluster, "server").isEmpty()) {
            throw new IOException(
                    current.isEmpty() ? "current-context is not set" : "the cluster has no server");
        }
        this.user = named(root, "user", Fields.text(context, "user"));
        rejectUnsupported(cluster, List.of("proxy-url"));
        rejectUnsupported(user, List.of("exec", "auth-provider", "as"));
        this.url = ConfiguredCalls.url(Fields.text(cluster, "server"));
        var trust = trust(cluster, identity());
        String serverName = Fields.text(cluster, "tls-server-name");
        this.tls = serverName.isEmpty() ? trust : trust.withServerName(serverName);
    }

    static WebhookKubeconfig read(Path file) throws IOException {
        try {
            var kubeconfig = new WebhookKubeconfig(file, YamlTrees.parseFile(bytes(file)).value());
            var _ = kubeconfig.authorization();
            return kubeconfig;
        } catch (ApiStatusException | IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    URI url() {
        return url;
    }

    UpstreamTls tls() {
        return tls;
    }

    /**
     * The Authorization header. A token file is read for each call, so it can be rotated. As in
     * client-go, credentials are never sent without TLS.
     */
    Optional<String> authorization() throws IOException {
        if (!url.getScheme().equals("https")) {
            return Optional.empty();
        }
        String tokenFile = Fields.text(user, "tokenFile");
        String token =
                tokenFile.isEmpty()
                        ? Fields.text(user, "token")
                        : TextFiles.decode(bytes(file.resolveSibling(tokenFile)));
        if (!token.isBlank()) {
            return Optional.of("Bearer " + token.strip());
        }
        String basic = Fields.text(user, "username") + ":" + Fields.text(user, "password");
        return basic.equals(":")
                ? Optional.empty()
                : Optional.of("Basic " + Base64.getEncoder().encodeToString(basic.getBytes(UTF_8)));
    }

    private static JsonNode named(JsonNode root, String kind, String name) throws IOException {
        for (var entry : root.path(kind + "s")) {
            if (Fields.text(entry, "name").equals(name)) {
                return entry.path(kind);
            }
        }
        if (name.isEmpty()) {
            return MissingNode.getInstance();
        }
        throw new IOException(kind + " \"" + name + "\" is not defined");
    }

    private static void rejectUnsupported(JsonNode entry, List<String> fields) throws IOException {
        for (String field : fields) {
            if (entry.hasNonNull(field)) {
                throw new IOException(field + " is not supported in a webhook's kubeconfig");
            }
        }
    }

    private Optional<ClientIdentity> identity() throws IOException {
        var certificate = inlineOrFile(user, "client-certificate");
        var key = inlineOrFile(user, "client-key");
        if (certificate.isPresent() != key.isPresent()) {
            throw new IOException("client-certificate and client-key must be set together");
        }
        return certificate.map(
                pem -> new ClientIdentity(Pem.certificates(pem), Pem.privateKey(key.get())));
    }

    private UpstreamTls trust(JsonNode cluster, Optional<ClientIdentity> identity)
            throws IOException {
        var ca = inlineOrFile(cluster, "certificate-authority");
        if (!Fields.flag(cluster, "insecure-skip-tls-verify")) {
            return ca.map(
                            pem ->
                                    UpstreamTls.verifying(
                                            PeerCertificates.requireBundle(pem), identity))
                    .orElseGet(() -> UpstreamTls.verifyingByWellKnown(identity));
        }
        if (ca.isPresent()) {
            throw new IOException(
                    "certificate-authority and insecure-skip-tls-verify cannot both be set");
        }
        return UpstreamTls.insecure(identity);
    }

    /** A relative path starts at the kubeconfig's directory. */
    private Optional<byte[]> inlineOrFile(JsonNode entry, String field) throws IOException {
        String data = Fields.text(entry, field + "-data");
        if (!data.isEmpty()) {
            return Optional.of(Base64.getMimeDecoder().decode(data));
        }
        String path = Fields.text(entry, field);
        return path.isEmpty() ? Optional.empty() : Optional.of(bytes(file.resolveSibling(path)));
    }

    private static byte[] bytes(Path file) throws IOException {
        try {
            return Files.readAllBytes(file);
        } catch (NoSuchFileException e) {
            throw new IOException(file + " does not exist", e);
        }
    }
}
