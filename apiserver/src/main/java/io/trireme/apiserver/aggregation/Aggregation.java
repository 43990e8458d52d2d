package io.trireme.apiserver.aggregation;

import io.trireme.api.discovery.MergedDiscovery.RemoteVersion;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.RequestInfo;
import io.trireme.apiserver.User;

import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The aggregation layer, which routes requests to other API servers. */
public interface Aggregation {
    /** No aggregation: this server handles every request. */
    Aggregation NONE =
            new Aggregation() {
                @Override
                public boolean answers(String target) {
                    return false;
                }

                @Override
                public Optional<ApiReply> reply(ApiRequest request, RequestInfo info, User user) {
                    return Optional.empty();
                }

                @Override
                public List<RemoteVersion> versions() {
                    return List.of();
                }

                @Override
                public Map<String, String> openApi() {
                    return Map.of();
                }

                @Override
                public List<ObjectNode> openApiV2() {
                    return List.of();
                }
            };

    /**
     * Whether an aggregated server handles this target (path and query, as sent). It is fast enough
     * for an event loop.
     */
    boolean answers(String target);

    /**
     * The aggregated server's response to an authorized request.
     *
     * @return empty if this server handles the request itself
     */
    Optional<ApiReply> reply(ApiRequest request, RequestInfo info, User user)
            throws InterruptedException;

    /**
     * The aggregated group versions, for discovery. The same list is returned until something
     * changes.
     */
    List<RemoteVersion> versions();

    /**
     * The aggregated servers' entries of {@code /openapi/v3}, by {@code apis/GROUP/VERSION}. The
     * documents are proxied like other responses.
     */
    Map<String, String> openApi();

    /**
     * The aggregated servers' OpenAPI v2 documents, for {@code MergedOpenApi}. The same list is
     * returned until something changes.
     */
    List<ObjectNode> openApiV2();
}
