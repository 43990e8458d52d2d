package io.trireme.apiserver;

/** Handles requests. It runs on the request's own virtual thread and may block. */
@FunctionalInterface
public interface ApiHandler {
    /**
     * @throws io.trireme.api.status.ApiStatusException the request fails with that status
     * @throws io.trireme.store.StoreException the store failed
     */
    ApiReply handle(ApiRequest request, RequestInfo info, User user) throws InterruptedException;

    /** The cached number of objects in the collection that a request names; 0 if unknown. */
    default int objectCount(RequestInfo info) {
        return 0;
    }
}
