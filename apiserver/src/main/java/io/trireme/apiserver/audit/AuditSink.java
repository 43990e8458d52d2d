package io.trireme.apiserver.audit;

import java.io.IOException;
import java.util.List;

/** The destination of a backend's events. One thread calls it, and it may block. */
interface AuditSink {
    /**
     * Delivers a batch of events, each a JSON object.
     *
     * @throws IOException the batch is lost
     */
    void write(List<byte[]> events) throws IOException, InterruptedException;
}
