package io.trireme.apiserver.differential;

/**
 * An HTTP request.
 *
 * @param path without a query
 */
record Request(String method, String path, String query, String contentType, String body) {
    /** A request of the manager "test". A PATCH is a JSON merge patch. */
    Request(String method, String path, boolean dryRun, String body) {
        this(
                method,
                path,
                dryRun ? "fieldManager=test&dryRun=All" : "fieldManager=test",
                method.equals("PATCH") ? "application/merge-patch+json" : "application/json",
                body);
    }

    @Override
    public String toString() {
        return method + " " + path + " " + body;
    }
}
