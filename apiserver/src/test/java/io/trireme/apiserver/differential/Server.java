package io.trireme.apiserver.differential;

import java.io.IOException;

/** One of the two API servers that are compared. The caller is an administrator. */
interface Server {
    Response send(Request request) throws IOException, InterruptedException;
}
