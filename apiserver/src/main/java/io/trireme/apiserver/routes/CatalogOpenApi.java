package io.trireme.apiserver.routes;

import io.trireme.api.codec.Json;
import io.trireme.api.openapi.Descriptions;
import io.trireme.api.openapi.OpenApiDocuments;
import io.trireme.api.openapi.V2Fragment;
import io.trireme.api.schema.SchemaCatalog;
import io.trireme.apiserver.ResourceCatalog;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The documents of what a catalog serves. Those of the built-in kinds are apart from those of
 * custom ones, which change.
 */
public final class CatalogOpenApi implements OpenApiSource {
    private final OpenApiDocuments builtIn;
    private final CustomOpenApi custom;

    /** Held while custom documents are built, so that the trees of only one are in memory. */
    private final Object building = new Object();

    private final SortedMap<String, byte[]> extensions;

    /**
     * @param extensions v3 documents of what is not Kubernetes', by path
     */
    public CatalogOpenApi(
            ResourceCatalog catalog, SchemaCatalog schemas, SortedMap<String, byte[]> extensions) {
        var descriptions = Descriptions.shared();
        var definitions =
                catalog.definitions().stream().filter(one -> one.custom().isEmpty()).toList();
        builtIn =
                new OpenApiDocuments(definitions, schemas, VersionDocument.EMULATED, descriptions);
        custom = new CustomOpenApi(catalog, schemas, descriptions);
        this.extensions = new TreeMap<>(extensions);
    }

    @Override
    public byte[] v2() {
        return builtIn.v2();
    }

    @Override
    public byte[] v2Protobuf() {
        return builtIn.v2Protobuf();
    }

    @Override
    public List<V2Fragment> customV2() {
        return custom.v2();
    }

    @Override
    public byte[] v3Index() {
        var paths = new TreeMap<String, JsonNode>();
        Json.parse(builtIn.v3Index()).get("paths").forEachEntry(paths::put);
        synchronized (building) {
            for (var documents : custom.v3()) {
                Json.parse(documents.v3Index()).get("paths").forEachEntry(paths::put);
            }
        }
        for (String path : extensions.keySet()) {
            String url = "/openapi/v3/" + path;
            paths.put(path, JsonNodeFactory.instance.objectNode().put("serverRelativeURL", url));
        }
        var index = JsonNodeFactory.instance.objectNode();
        paths.forEach(index.putObject("paths")::set);
        return Json.write(index);
    }

    @Override
    public Optional<byte[]> v3(String path) {
        return v3(builtIn, path)
                .or(() -> customV3(path))
                .or(() -> Optional.ofNullable(extensions.get(path)).map(byte[]::clone));
    }

    private Optional<byte[]> customV3(String path) {
        synchronized (building) {
            return custom.v3().stream()
                    .flatMap(documents -> v3(documents, path).stream())
                    .findFirst();
        }
    }

    private static Optional<byte[]> v3(OpenApiDocuments documents, String path) {
        return documents.paths().contains(path)
                ? Optional.of(documents.v3(path))
                : Optional.empty();
    }
}
