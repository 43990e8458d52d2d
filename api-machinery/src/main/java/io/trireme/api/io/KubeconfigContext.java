package io.trireme.api.io;

import io.trireme.api.codec.YamlTrees;
import io.trireme.api.status.ApiStatusException;
import io.trireme.common.pem.Pem;
import io.trireme.common.text.TextFiles;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * One context of kubeconfig files. Relative paths start at the directory of their file. A mistake
 * in the content is an IllegalArgumentException.
 */
public final class KubeconfigContext {
    private final String name;
    private final Entry context;
    private final Entry cluster;
    private final Entry user;

    /** A part of a file. */
    private record Entry(Path file, JsonNode fields) {
        String text(String field) {
            return fields.path(field).asString("").strip();
        }
    }

    /** A client's certificate chain and private key. */
    public record Identity(List<X509Certificate> chain, PrivateKey key) {}

    private KubeconfigContext(List<Entry> files, Optional<String> chosen) {
        // Without a current context, client-go uses the cluster and the user that have no name.
        this.name =
                chosen.or(() ->
                                files.stream()
                                        .map(file -> file.text("current-context"))
                                        .filter(current -> !current.isEmpty())
                                        .findFirst())
                        .orElse("");
        this.context = named(files, "context", name);
        this.cluster = named(files, "cluster", context.text("cluster"));
        if (server().isEmpty()) {
            throw new IllegalArgumentException(
                    name.isEmpty() ? "current-context is not set" : "the cluster has no server");
        }
        this.user = named(files, "user", context.text("user"));
        if (chosen.isPresent() || !context.file().equals(cluster.file())) {
            requireOneServer(files);
        }
    }

    /** Generated files share their names, so one file's context can get another file's cluster. */
    private void requireOneServer(List<Entry> files) {
        String clusterName = context.text("cluster");
        for (Entry other : allNamed(files, "cluster", clusterName)) {
            if (!other.text("server").equals(server())) {
                throw new IllegalArgumentException(
                        "cluster \"%s\" is %s in %s, but %s in %s; use one file, or give each file's cluster, user and context their own names"
                                .formatted(
                                        clusterName,
                                        server(),
                                        cluster.file(),
                                        other.text("server"),
                                        other.file()));
            }
        }
    }

    public static KubeconfigContext read(Path file) throws IOException {
        return read(List.of(file), Optional.empty());
    }

    /**
     * Merges files as kubectl does: the first that defines a name, or the current context, wins.
     *
     * @param context empty for the current one
     */
    public static KubeconfigContext read(List<Path> files, Optional<String> context)
            throws IOException {
        var roots = new ArrayList<Entry>();
        for (Path file : files) {
            try {
                roots.add(new Entry(file, YamlTrees.parseFile(Files.readAllBytes(file)).value()));
            } catch (ApiStatusException e) {
                throw new IllegalArgumentException(
                        (files.size() > 1 ? file + ": " : "") + e.getMessage(), e);
            }
        }
        return new KubeconfigContext(roots, context);
    }

    public String name() {
        return name;
    }

    public JsonNode cluster() {
        return cluster.fields();
    }

    public JsonNode user() {
        return user.fields();
    }

    /** The file that defines the user. */
    public Path userFile() {
        return user.file();
    }

    public String server() {
        return cluster.text("server");
    }

    public Optional<String> findNamespace() {
        return Optional.of(context.text("namespace")).filter(name -> !name.isEmpty());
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
        String path = user.text("tokenFile");
        String token =
                path.isEmpty()
                        ? user.text("token")
                        : TextFiles.read(user.file().resolveSibling(path));
        return token.isBlank() ? Optional.empty() : Optional.of(token.strip());
    }

    private Optional<byte[]> inlineOrFile(Entry entry, String field) throws IOException {
        String data = entry.text(field + "-data");
        return data.isEmpty()
                ? findFile(entry, field)
                : Optional.of(Base64.getMimeDecoder().decode(data));
    }

    private Optional<byte[]> findFile(Entry entry, String field) throws IOException {
        String path = entry.text(field);
        return path.isEmpty()
                ? Optional.empty()
                : Optional.of(Files.readAllBytes(entry.file().resolveSibling(path)));
    }

    private static List<Entry> allNamed(List<Entry> files, String kind, String name) {
        var found = new ArrayList<Entry>();
        for (Entry root : files) {
            root.fields()
                    .path(kind + "s")
                    .valueStream()
                    .filter(entry -> entry.path("name").asString("").strip().equals(name))
                    .findFirst()
                    .ifPresent(entry -> found.add(new Entry(root.file(), entry.path(kind))));
        }
        return found;
    }

    private static Entry named(List<Entry> files, String kind, String name) {
        List<Entry> found = allNamed(files, kind, name);
        if (!found.isEmpty()) {
            return found.getFirst();
        }
        if (name.isEmpty()) {
            return new Entry(files.getFirst().file(), MissingNode.getInstance());
        }
        throw new IllegalArgumentException(kind + " \"" + name + "\" is not defined");
    }
}
