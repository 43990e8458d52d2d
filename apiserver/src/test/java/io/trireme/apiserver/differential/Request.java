package io.trireme.apiserver.differential;

/**
 * A write: a POST of an object, or a PATCH with a JSON merge patch.
 *
 * @param path without a query
 */
record Request(String method, String path, boolean dryRun, String body) {
    String contentType() {
        return method.equals("PATCH") ? "application/merge-patch+json" : "application/json";
    }

    String query() {
        return dryRun ? "fieldManager=test&dryRun=All" : "fieldManager=test";
    }

    @Override
    public String toString() {
        return method + " " + path + " " + body;
    }
}
