package io.trireme.deploy;

import tools.jackson.databind.json.JsonMapper;

import java.security.GeneralSecurityException;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;

/** A thread that initializes Jackson and TLS on another core, while picocli reads the arguments. */
final class ClientWarmUp {
    private ClientWarmUp() {}

    static void start() {
        Thread.ofPlatform().name("client-warm-up").daemon().start(ClientWarmUp::run);
    }

    private static void run() {
        var _ = JsonMapper.shared().readTree("{\"a\":[1]}");
        try {
            var tls = SSLContext.getInstance("TLS");
            tls.init(null, new TrustManager[0], null);
            // Creates a ClientHello, and with it the key shares.
            var engine = tls.createSSLEngine();
            engine.setUseClientMode(true);
            engine.beginHandshake();
        } catch (GeneralSecurityException | SSLException e) {
            throw new IllegalStateException("every JDK has TLS", e);
        }
    }
}
