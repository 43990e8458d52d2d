package io.trireme.store.ratis.membership;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.security.cert.CertificateExpiredException;
import java.util.Map;

import javax.net.ssl.SSLHandshakeException;

class PeerFailureTest {
    @Test
    void eachCauseHasItsOwnAdvice() {
        var expired = new SSLHandshakeException("path validation failed");
        expired.initCause(new CertificateExpiredException("NotAfter: yesterday"));
        Map<Throwable, String> sentences =
                Map.of(
                        new ConnectException("Connection refused"),
                        "check that its server is running",
                        new SocketTimeoutException("Connect timed out"),
                        "connection timed out",
                        new ServerNotReadyException("s2"),
                        "starting or stopping",
                        new UnknownHostException("s2"),
                        "the host name does not resolve",
                        new IOException("io exception", expired),
                        "NotAfter: yesterday",
                        new IOException("Connection reset by peer"),
                        "same CA");
        sentences.forEach((failure, part) -> {
            String sentence = PeerFailure.sentence(failure);
            assertTrue(sentence.contains(part), sentence);
        });
    }
}
