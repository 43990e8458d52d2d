package io.trireme.serving.http;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.netty.handler.ssl.OpenSsl;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class ServerTlsTest {
    /** Otherwise a server falls back to the JDK's TLS, and no other test notices. */
    @Test
    @Tag("linux")
    void boringSslLoads() {
        assertDoesNotThrow(OpenSsl::ensureAvailability);
    }
}
