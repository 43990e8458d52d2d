package io.trireme.client.kubeconfig;

import java.io.IOException;
import java.util.Map;

import javax.net.ssl.SSLContext;

/** A source of the TLS context and the headers with which a client authenticates. Thread-safe. */
public interface Credentials {
    /** The credentials at one moment. Another TLS context needs a new connection. */
    record Snapshot(SSLContext tls, Map<String, String> headers) {
        /** Omits the headers' values, which are secret. */
        @Override
        public String toString() {
            return headers.keySet().toString();
        }
    }

    Snapshot current() throws IOException, InterruptedException;

    /** Reports a 401, and returns whether {@link #current} may now return other credentials. */
    default boolean invalidate(Snapshot rejected) {
        return false;
    }

    /** Credentials that never change. */
    static Credentials of(SSLContext tls) {
        var fixed = new Snapshot(tls, Map.of());
        return () -> fixed;
    }
}
