package io.trireme.server;

import static java.util.Objects.requireNonNull;

import io.trireme.api.schema.SchemaCatalog;
import io.trireme.apiserver.ResourceCatalog;
import io.trireme.apiserver.routes.CatalogOpenApi;
import io.trireme.apiserver.routes.OpenApiSource;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.TreeMap;

/** The OpenAPI documents of all that a server answers: Kubernetes' API and Trireme's own paths. */
final class OpenApi {
    private static final String OWN = "trireme/v1";

    private OpenApi() {}

    static OpenApiSource of(ResourceCatalog catalog, SchemaCatalog schemas) {
        return new CatalogOpenApi(catalog, schemas, new TreeMap<>(Map.of(OWN, own())));
    }

    private static byte[] own() {
        try (InputStream in =
                OpenApi.class.getResourceAsStream("/io/trireme/operations/trireme-openapi.json")) {
            return requireNonNull(in, "/io/trireme/operations/trireme-openapi.json").readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
