package io.trireme.apiserver.differential;

import java.io.IOException;

/** One of the two API servers that are compared. The caller is an administrator. */
interface Server {
    Response send(Request request) throws IOException, InterruptedException;

    Watch watch(String path, String query) throws IOException, InterruptedException;

    /** Waits until admission sees the earlier writes, if the server can tell. */
    default void awaitCaches() throws InterruptedException {}
}
