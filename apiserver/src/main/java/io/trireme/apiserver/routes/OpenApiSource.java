package io.trireme.apiserver.routes;

import io.trireme.api.openapi.V2Fragment;

import java.util.List;
import java.util.Optional;

/**
 * The OpenAPI documents, as JSON unless stated otherwise. The first call for a document may be
 * slow.
 */
public interface OpenApiSource {
    /** The v2 document of the built-in kinds. */
    byte[] v2();

    /** The v2 document in protobuf, as client-go loads it. */
    byte[] v2Protobuf();

    /** The custom resources' parts of the v2 document; the same list until they change. */
    default List<V2Fragment> customV2() {
        return List.of();
    }

    /** {@code /openapi/v3}. */
    byte[] v3Index();

    /**
     * One of the documents that the index names.
     *
     * @param path what follows {@code /openapi/v3/}: {@code apis/apps/v1}
     */
    Optional<byte[]> v3(String path);
}
