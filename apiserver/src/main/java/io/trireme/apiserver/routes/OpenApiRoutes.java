package io.trireme.apiserver.routes;

import io.trireme.api.codec.Json;
import io.trireme.apiserver.AcceptHeader;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.FromCatalog;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.ResourceCatalog;
import io.trireme.apiserver.aggregation.Aggregation;
import io.trireme.serving.HttpDate;
import io.trireme.serving.TextReply;

import tools.jackson.databind.node.ObjectNode;

import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** {@code /openapi/v2} and {@code /openapi/v3}, with entity tags so that clients load them once. */
final class OpenApiRoutes {
    private static final String V3 = "/openapi/v3/";
    private static final String JSON = "application/json";

    /** The index is JSON, too, but Kubernetes leaves it to a library to guess what it sends. */
    private static final String INDEX = "text/plain; charset=utf-8";

    /** The name that clients ask for has an @, which no media type may have: answers say a dot. */
    private static final String PROTOBUF_ASKED =
            "application/com.github.proto-openapi.spec.v2@v1.0+protobuf";

    private static final String PROTOBUF =
            "application/com.github.proto-openapi.spec.v2.v1.0+protobuf";

    /** The longest time that HTTP has for a document that never changes: RFC 2616 §14.21. */
    private static final Duration KEPT_MAX = Duration.ofDays(365);

    private final OpenApiSource documents;
    private final ResourceCatalog catalog;
    private final WholeOpenApi whole;
    private final Aggregation remotes;
    private final InstantSource clock;

    /** The tags of the index and the v2 documents, by path and media type. */
    private final FromCatalog<ConcurrentHashMap<String, String>> tags;

    OpenApiRoutes(
            OpenApiSource documents,
            ResourceCatalog catalog,
            Aggregation remotes,
            InstantSource clock) {
        this.documents = documents;
        this.catalog = catalog;
        this.whole = new WholeOpenApi(documents);
        this.remotes = remotes;
        this.clock = clock;
        this.tags = new FromCatalog<>(catalog, _ -> new ConcurrentHashMap<>());
    }

    ApiReply reply(ApiRequest request) throws InterruptedException {
        String path = request.path();
        if (path.equals("/openapi/v2")) {
            return v2(request);
        }
        if (path.equals("/openapi/v3") || path.equals(V3)) {
            return index(request);
        }
        return path.startsWith(V3) ? v3(request) : TextReply.pageNotFound();
    }

    private ApiReply index(ApiRequest request) {
        var others = remotes.openApi();
        if (others.isEmpty()) {
            return document(request, INDEX, documents.v3Index());
        }
        var index = (ObjectNode) Json.parse(documents.v3Index());
        var paths = index.withObjectProperty("paths");
        others.forEach((path, url) -> paths.putObject(path).put("serverRelativeURL", url));
        byte[] body = Json.write(index);
        return document(request, INDEX, body, EntityTag.of(body));
    }

    private ApiReply v2(ApiRequest request) {
        String type =
                AcceptHeader.of(request.headers())
                        .firstOf(JSON, PROTOBUF_ASKED, PROTOBUF)
                        .orElse(JSON);
        var others = remotes.openApiV2();
        var custom = documents.customV2();
        if (!others.isEmpty() || !custom.isEmpty()) {
            boolean json = type.equals(JSON);
            var found = whole.find(others, custom, !json);
            return EntityTag.unlessKnown(
                    request,
                    found.tag(),
                    headers(json ? JSON : PROTOBUF, found.tag()),
                    found::writeTo);
        }
        return type.equals(JSON)
                ? document(request, JSON, documents.v2())
                : document(request, PROTOBUF, documents.v2Protobuf());
    }

    /**
     * One of the documents that the index names. The hash that stands there says which state of it
     * is meant, and that one may be kept for ever; who asks for another one is sent on to the
     * present one.
     *
     * <p>The index may come from another server, which has heard of a change before this one. So
     * what does not fit is looked at again when this server knows all that the store holds. If it
     * cannot learn that, the document goes out as one that nobody may keep.
     */
    private ApiReply v3(ApiRequest request) throws InterruptedException {
        String wanted = request.query().text("hash");
        var found = find(request);
        boolean certain = true;
        if (!wanted.isEmpty() && !found.map(TaggedDocument::hash).equals(Optional.of(wanted))) {
            certain = catalog.reachesPresent();
            found = find(request);
        }
        if (found.isEmpty()) {
            return TextReply.pageNotFound();
        }
        var document = found.get();
        var headers = headers(JSON, document.tag());
        if (document.hash().equals(wanted)) {
            headers =
                    headers.and("Cache-Control", "public, immutable")
                            .and("Expires", HttpDate.of(clock.instant().plus(KEPT_MAX)));
        } else if (!wanted.isEmpty() && certain) {
            String place = request.path() + "?hash=" + document.hash();
            return new ApiReply.Full(301, headers.and("Location", place), new byte[0]);
        }
        return EntityTag.unlessKnown(request, document.tag(), headers, document.body());
    }

    private Optional<TaggedDocument> find(ApiRequest request) {
        return documents.v3(request.path().substring(V3.length())).map(TaggedDocument::of);
    }

    private ApiReply document(ApiRequest request, String type, byte[] body) {
        String tag =
                tags.get().computeIfAbsent(request.path() + ' ' + type, _ -> EntityTag.of(body));
        return document(request, type, body, tag);
    }

    private static ApiReply document(ApiRequest request, String type, byte[] body, String tag) {
        return EntityTag.unlessKnown(request, tag, headers(type, tag), body);
    }

    private static HttpHeaders headers(String type, String tag) {
        return HttpHeaders.of("Content-Type", type).and("Etag", tag).and("Vary", "Accept");
    }
}
