package io.trireme.api.io;

import io.trireme.api.codec.YamlTrees;
import io.trireme.api.pem.Pem;
import io.trireme.api.status.ApiStatusException;
import io.trireme.api.text.TextFiles;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * The current context of a kubeconfig file. Relative paths start at the file's directory. A mistake
 * in the content is an IllegalArgumentException.
 */
public final class KubeconfigContext {
    private final Path file;
    private final JsonNode context;
    private final JsonNode cluster;
    private final JsonNode user;

    /** A client's certificate chain and private key. */
    public record Identity(List<X509Certificate> chain, PrivateKey key) {}

    private KubeconfigContext(Path file, JsonNode root) {
        this.file = file;
        // Without a current context, client-go uses the cluster and the user that have no name.
        String current = text(root, "current-context");
        this.context = named(root, "context", current);
        this.cluster = named(root, "cluster", text(context, "cluster"));
        if (server().isEmpty()) {
            throw new IllegalArgumentException(
                    current.isEmpty() ? "current-context is not set" : "the cluster has no server");
        }
        this.user = named(root, "user", text(context, "user"));
    }

    public static KubeconfigContext read(Path file) throws IOException {
        try {
            return new KubeconfigContext(
                    file, YamlTrees.parseFile(Files.readAllBytes(file)).value());
        } catch (ApiStatusException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    public JsonNode cluster() {
        return cluster;
    }

    public JsonNode user() {
        return user;
    }

    public String server() {
        return text(cluster, "server");
    }

    public Optional<String> findNamespace() {
        return Optional.of(text(context, "namespace")).filter(name -> !name.isEmpty());
    }

    /** The CA bundle, as PEM. */
    public Optional<byte[]> findCa() throws IOException {
        return inlineOrFile(cluster, "certificate-authority");
    }

    public Optional<Identity> findIdentity() throws IOException {
        var certificate = inlineOrFile(user, "client-certificate");
        var key = inlineOrFile(user, "client-key");
        if (certificate.isPresent() != key.isPresent()) {
            throw new IllegalArgumentException(
                    "client-certificate and client-key must be set together");
        }
        return certificate.map(
                pem -> new Identity(Pem.certificates(pem), Pem.privateKey(key.get())));
    }

    /** Reads a token file on each call, so that it can be rotated. */
    public Optional<String> findToken() throws IOException {
        String token =
                findFile(user, "tokenFile").map(TextFiles::decode).orElse(text(user, "token"));
        return token.isBlank() ? Optional.empty() : Optional.of(token.strip());
    }

    private Optional<byte[]> inlineOrFile(JsonNode entry, String field) throws IOException {
        String data = text(entry, field + "-data");
        return data.isEmpty()
                ? findFile(entry, field)
                : Optional.of(Base64.getMimeDecoder().decode(data));
    }

    private Optional<byte[]> findFile(JsonNode entry, String field) throws IOException {
        String path = text(entry, field);
        return path.isEmpty()
                ? Optional.empty()
                : Optional.of(Files.readAllBytes(file.resolveSibling(path)));
    }

    private static JsonNode named(JsonNode root, String kind, String name) {
        for (var entry : root.path(kind + "s")) {
            if (text(entry, "name").equals(name)) {
                return entry.path(kind);
            }
        }
        if (name.isEmpty()) {
            return MissingNode.getInstance();
        }
        throw new IllegalArgumentException(kind + " \"" + name + "\" is not defined");
    }

    private static String text(JsonNode entry, String field) {
        return entry.path(field).asString("").strip();
    }
}
