package io.trireme.controllers.cache;

import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiStream;
import io.trireme.client.ApiTransport;

/**
 * Asks for the metadata of objects alone, which saves the server's and our own work; a server that
 * can't gives whole objects.
 */
public final class MetadataTransport implements ApiTransport {
    private static final String LIST =
            "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1,application/json";
    private static final String OBJECT =
            "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1,application/json";

    private final ApiTransport next;

    private final String accept;

    private MetadataTransport(ApiTransport next, String accept) {
        this.next = next;
        this.accept = accept;
    }

    /** A client for lists and watches of metadata. */
    public static ApiClient over(ApiClient client) {
        return client.through(next -> new MetadataTransport(next, LIST));
    }

    /** A client for gets and patches of single objects' metadata. */
    public static ApiClient overObjects(ApiClient client) {
        return client.through(next -> new MetadataTransport(next, OBJECT));
    }

    @Override
    public ApiResponse call(ApiCall call) throws InterruptedException {
        return next.call(withAccept(call, accept));
    }

    @Override
    public ApiStream stream(ApiCall call) throws InterruptedException {
        return next.stream(withAccept(call, OBJECT));
    }

    private static ApiCall withAccept(ApiCall call, String accept) {
        boolean discovery = call.headers().getOrDefault("accept", "").contains("as=");
        boolean returnsObjects = call.method().equals("GET") || call.method().equals("PATCH");
        return returnsObjects && !discovery ? call.withHeader("accept", accept) : call;
    }

    @Override
    public void close() {
        next.close();
    }
}
