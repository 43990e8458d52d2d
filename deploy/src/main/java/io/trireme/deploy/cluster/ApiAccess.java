package io.trireme.deploy.cluster;

import io.trireme.api.codec.YamlTrees;
import io.trireme.api.status.ApiStatusException;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;
import io.trireme.client.tls.TlsContexts;
import io.trireme.deploy.config.ConfigException;
import io.trireme.deploy.config.HostPort;
import io.trireme.deploy.pki.ClusterPki.ClientFiles;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

import javax.net.ssl.SSLContext;

/**
 * An API server and the credentials with which a command calls it.
 *
 * @param namespace the one to use if the command names none
 */
public record ApiAccess(URI server, SSLContext tls, Optional<String> token, String namespace) {
    private static final String DEFAULT_NAMESPACE = "default";

    /** With a client certificate. */
    public static ApiAccess of(HostPort server, ClientFiles client) {
        return new ApiAccess(
                URI.create("https://" + server),
                TlsContexts.mutual(client.ca(), client.certificate(), client.key()),
                Optional.empty(),
                DEFAULT_NAMESPACE);
    }

    /**
     * The current context of a kubeconfig that has a CA, and a client certificate or a token.
     *
     * @throws ConfigException naming what the file lacks
     */
    public static ApiAccess ofKubeconfig(Path file) throws IOException {
        try {
            JsonNode root = YamlTrees.parseFile(Files.readAllBytes(file)).value();
            JsonNode context = named(root, "context", root.path("current-context").asString(""));
            JsonNode cluster = named(root, "cluster", context.path("cluster").asString(""));
            JsonNode user = named(root, "user", context.path("user").asString(""));
            URI server = URI.create(cluster.path("server").asString(""));
            if (!"https".equals(server.getScheme()) || server.getHost() == null) {
                throw new IllegalArgumentException("the server must be an https:// URL");
            }
            byte[] ca = requirePem(file, cluster, "certificate-authority");
            Optional<String> token = findToken(file, user);
            boolean hasCertificate =
                    user.has("client-certificate") || user.has("client-certificate-data");
            if (token.isEmpty() && !hasCertificate) {
                throw new IllegalArgumentException(
                        "the user needs a client certificate or a token; exec plugins are not supported");
            }
            SSLContext tls =
                    hasCertificate
                            ? TlsContexts.mutual(
                                    ca,
                                    requirePem(file, user, "client-certificate"),
                                    requirePem(file, user, "client-key"))
                            : TlsContexts.trusting(ca);
            return new ApiAccess(
                    server, tls, token, findText(context, "namespace").orElse(DEFAULT_NAMESPACE));
        } catch (IllegalArgumentException | ApiStatusException e) {
            throw new ConfigException("kubeconfig " + file + ": " + e.getMessage(), e);
        }
    }

    private static JsonNode named(JsonNode root, String kind, String name) {
        return root.path(kind + "s")
                .valueStream()
                .filter(entry -> entry.path("name").asString("").equals(name))
                .map(entry -> entry.path(kind))
                .findFirst()
                .orElseThrow(
                        () ->
                                new IllegalArgumentException(
                                        "there is no " + kind + " \"" + name + '"'));
    }

    private static Optional<String> findText(JsonNode entry, String field) {
        return Optional.of(entry.path(field).asString("").strip()).filter(text -> !text.isEmpty());
    }

    private static Optional<String> findToken(Path file, JsonNode user) throws IOException {
        Optional<String> tokenFile = findText(user, "tokenFile");
        return tokenFile.isPresent()
                ? Optional.of(Files.readString(file.resolveSibling(tokenFile.get())).strip())
                : findText(user, "token");
    }

    /** Paths are relative to the kubeconfig. */
    private static byte[] requirePem(Path file, JsonNode entry, String field) throws IOException {
        Optional<String> data = findText(entry, field + "-data");
        if (data.isPresent()) {
            return Base64.getMimeDecoder().decode(data.get());
        }
        return Files.readAllBytes(
                file.resolveSibling(
                        findText(entry, field)
                                .orElseThrow(
                                        () ->
                                                new IllegalArgumentException(
                                                        field + " is missing"))));
    }

    /** Sends a GET and returns the response, whatever its status. */
    public ApiResponse get(String target) throws IOException, InterruptedException {
        ApiCall call = ApiCall.get(target);
        try (var transport = new HttpTransport(HttpTransportConfig.of(List.of(server), tls))) {
            return transport.call(
                    token.map(one -> call.withHeader("authorization", "Bearer " + one))
                            .orElse(call));
        } catch (ApiUnreachableException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Without the token. */
    @Override
    public String toString() {
        return server.toString();
    }
}
