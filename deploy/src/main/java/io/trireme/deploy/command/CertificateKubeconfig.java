package io.trireme.deploy.command;

import io.trireme.api.codec.YamlTrees;
import io.trireme.api.status.ApiStatusException;
import io.trireme.client.http.HttpTransportConfig;
import io.trireme.client.tls.TlsContexts;
import io.trireme.deploy.config.ConfigException;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;

/**
 * A reader of kubeconfigs that contain their certificates, as {@code trireme kubeconfig} prints.
 */
final class CertificateKubeconfig {
    private CertificateKubeconfig() {}

    /**
     * The server and the credentials of the current context.
     *
     * @throws ConfigException naming the file and what it lacks
     */
    static HttpTransportConfig read(Path file) throws IOException {
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            throw new ConfigException("cannot read the kubeconfig " + file);
        }
        try {
            JsonNode root = YamlTrees.parseFile(Files.readAllBytes(file)).value();
            JsonNode context = named(root, "context", text(root, "current-context"));
            JsonNode cluster = named(root, "cluster", text(context, "cluster"));
            JsonNode user = named(root, "user", text(context, "user"));
            return HttpTransportConfig.of(
                    List.of(URI.create(text(cluster, "server"))),
                    TlsContexts.mutual(
                            decoded(cluster, "certificate-authority-data"),
                            decoded(user, "client-certificate-data"),
                            decoded(user, "client-key-data")));
        } catch (ApiStatusException | IllegalArgumentException e) {
            throw new ConfigException(
                    file + ": " + e.getMessage() + "; create it with `trireme kubeconfig`", e);
        }
    }

    private static JsonNode named(JsonNode root, String kind, String name) {
        return root.path(kind + "s")
                .valueStream()
                .filter(entry -> entry.path("name").asString("").equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(kind + " " + name + " is missing"))
                .path(kind);
    }

    private static String text(JsonNode parent, String field) {
        String text = parent.path(field).asString("");
        if (text.isEmpty()) {
            throw new IllegalArgumentException(field + " is missing");
        }
        return text;
    }

    private static byte[] decoded(JsonNode parent, String field) {
        return Base64.getMimeDecoder().decode(text(parent, field));
    }
}
