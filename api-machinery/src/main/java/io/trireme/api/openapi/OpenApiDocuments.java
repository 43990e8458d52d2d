package io.trireme.api.openapi;

import static java.util.Objects.requireNonNull;

import io.trireme.api.GroupVersion;
import io.trireme.api.codec.Json;
import io.trireme.api.resource.ResourceDefinition;
import io.trireme.api.schema.SchemaCatalog;

import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.lang.ref.SoftReference;
import java.lang.ref.WeakReference;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * OpenAPI of a set of definitions. A document is built when first asked for, then kept compressed
 * for as long as the heap has room; its hash is kept for good. Any thread may ask; nobody may
 * change the bytes it gets. When the definitions change, make a new one of these.
 */
public final class OpenApiDocuments {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    /** These stand for the v2 document, in its two forms, among the paths of v3 ones. */
    private static final String V2 = "/v2";

    private static final String V2_PROTOBUF = "/v2-protobuf";

    private final TreeMap<GroupVersion, List<ResourceDefinition>> definitions;

    /** What has a v3 document, by its path: what follows {@code /openapi/v3/}. */
    private final SortedMap<String, Part> parts = new TreeMap<>();

    private final SchemaCatalog catalog;
    private final String serverVersion;
    private final Map<String, SoftReference<byte[]>> compressed = new ConcurrentHashMap<>();
    private final Map<String, String> hashes = new ConcurrentHashMap<>();

    /** Concurrent requests for a document share one copy. */
    private final Map<String, WeakReference<byte[]>> inUse = new ConcurrentHashMap<>();

    private final Supplier<Descriptions> descriptions;

    /**
     * Some of a server's paths.
     *
     * @param kindsOf as {@link Components} takes it
     * @param paths makes them, and tells the components what they refer to
     */
    private record Part(
            Predicate<GroupVersion> kindsOf,
            Function<Components, SortedMap<String, ObjectNode>> paths) {}

    /**
     * @param serverVersion as in {@code info.version}: {@code 1.36}
     */
    public OpenApiDocuments(
            Collection<ResourceDefinition> definitions,
            SchemaCatalog catalog,
            String serverVersion) {
        this(definitions, catalog, serverVersion, Descriptions.shared());
    }

    /** As above, with descriptions that other documents use too. */
    public OpenApiDocuments(
            Collection<ResourceDefinition> definitions,
            SchemaCatalog catalog,
            String serverVersion,
            Supplier<Descriptions> descriptions) {
        this.descriptions = descriptions;
        this.catalog = requireNonNull(catalog, "catalog");
        this.serverVersion = requireNonNull(serverVersion, "serverVersion");
        this.definitions =
                new TreeMap<>(
                        Comparator.comparing(GroupVersion::group)
                                .thenComparing(GroupVersion::version));
        for (ResourceDefinition definition : definitions) {
            this.definitions
                    .computeIfAbsent(definition.kind().groupVersion(), _ -> new ArrayList<>())
                    .add(definition);
        }
        this.definitions.forEach((version, resources) ->
                parts.put(
                        path(version),
                        new Part(
                                other -> other.group().isEmpty() || other.equals(version),
                                components -> Paths.of(version, resources, components, catalog))));
        var groups = new TreeSet<String>();
        definitions.stream()
                .filter(definition -> definition.custom().isEmpty())
                .forEach(definition -> groups.add(definition.kind().group()));
        if (!groups.isEmpty()) {
            DiscoveryPaths.of(groups)
                    .forEach((path, content) -> parts.put(path, discovery(path, content)));
        }
    }

    private static Part discovery(String path, DiscoveryPaths.Content content) {
        return new Part(
                other -> other.group().isEmpty(),
                components -> new TreeMap<>(Map.of("/" + path + "/", content.apply(components))));
    }

    /**
     * Where the v3 documents are, as seen from {@code /openapi/v3/}: {@code api/v1} and {@code
     * apis/apps/v1}, and, beside kinds of Kubernetes, those of what tells of them.
     */
    public Set<String> paths() {
        return Collections.unmodifiableSet(parts.keySet());
    }

    /** All paths and definitions as OpenAPI v2, JSON. */
    public byte[] v2() {
        return document(V2);
    }

    /** As {@link #v2}, in the protobuf messages that client-go loads. */
    public byte[] v2Protobuf() {
        return document(V2_PROTOBUF);
    }

    /** {@code /openapi/v3}: where each document is, with its hash. */
    public byte[] v3Index() {
        ObjectNode index = NODES.objectNode();
        ObjectNode paths = index.putObject("paths");
        for (String path : parts.keySet()) {
            paths.putObject(path)
                    .put("serverRelativeURL", "/openapi/v3/" + path + "?hash=" + hash(path));
        }
        return Json.write(index);
    }

    private static String path(GroupVersion version) {
        return (version.group().isEmpty() ? "api/" : "apis/") + version;
    }

    /**
     * A v3 document.
     *
     * @param path one of {@link #paths}
     * @throws IllegalArgumentException if there is none
     */
    public byte[] v3(String path) {
        requirePart(path);
        return document(path);
    }

    /** SHA-512 of a v3 document, in hexadecimal: changes when the document does. */
    public String hash(String path) {
        requirePart(path);
        String known = hashes.get(path);
        if (known != null) {
            return known;
        }
        compressed(path);
        return hashes.get(path);
    }

    private void requirePart(String path) {
        if (!parts.containsKey(path)) {
            throw new IllegalArgumentException("no document at " + path);
        }
    }

    private synchronized byte[] document(String path) {
        byte[] document = Optional.ofNullable(inUse.get(path)).map(WeakReference::get).orElse(null);
        if (document == null) {
            document = Compressed.inflate(compressed(path));
            inUse.put(path, new WeakReference<>(document));
        }
        return document;
    }

    /** Synchronized, so that a document is built once for all who ask. */
    private synchronized byte[] compressed(String path) {
        byte[] kept =
                Optional.ofNullable(compressed.get(path)).map(SoftReference::get).orElse(null);
        if (kept != null) {
            return kept;
        }

        byte[] document = build(path);
        byte[] gzip = Compressed.deflate(document);
        hashes.put(path, sha512(document));
        compressed.put(path, new SoftReference<>(gzip));
        return gzip;
    }

    private byte[] build(String path) {
        return switch (path) {
            case V2 -> Json.write(buildV2());
            case V2_PROTOBUF -> OpenApiProtobuf.document(Json.parse(v2()));
            case String _ -> Json.write(buildV3(parts.get(path)));
        };
    }

    private ObjectNode buildV3(Part part) {
        Components components = new Components(catalog, descriptions.get(), part.kindsOf());
        ObjectNode document = NODES.objectNode().put("openapi", "3.0.0");
        info(document);
        ObjectNode paths = document.putObject("paths");
        part.paths().apply(components).forEach(paths::set);
        ObjectNode schemas = components.schemas();
        ObjectNode shared = document.putObject("components");
        if (!schemas.isEmpty()) {
            shared.set("schemas", schemas);
        }
        shared.putObject("securitySchemes").set("BearerToken", bearerToken());
        return document;
    }

    private ObjectNode buildV2() {
        Components components =
                new Components(catalog, descriptions.get(), definitions::containsKey);
        ObjectNode document = NODES.objectNode().put("swagger", "2.0");
        info(document);
        ObjectNode paths = document.putObject("paths");
        for (Part part : parts.values()) {
            part.paths()
                    .apply(components)
                    .forEach((path, v3) -> paths.set(path, VersionTwo.path(v3)));
        }
        document.set("definitions", VersionTwo.definitions(components.schemas()));
        document.putObject("securityDefinitions").set("BearerToken", bearerToken());
        document.putArray("security").addObject().putArray("BearerToken");
        return document;
    }

    private void info(ObjectNode document) {
        document.putObject("info").put("title", "Kubernetes").put("version", serverVersion);
    }

    private static ObjectNode bearerToken() {
        return NODES.objectNode()
                .put("type", "apiKey")
                .put("description", "Bearer Token authentication")
                .put("name", "authorization")
                .put("in", "header");
    }

    private static String sha512(byte[] document) {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-512").digest(document))
                    .toUpperCase(Locale.ROOT);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-512", e);
        }
    }
}
