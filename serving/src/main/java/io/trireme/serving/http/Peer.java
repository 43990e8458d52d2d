package io.trireme.serving.http;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;

import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

import javax.net.ssl.SSLPeerUnverifiedException;

/** The other end of a connection. */
record Peer(
        String address,
        Optional<X509Certificate> certificate,
        List<X509Certificate> intermediates) {
    /** To be called when the handshake is over. */
    static Peer of(Channel connection) {
        String address = String.valueOf(connection.remoteAddress()).replaceFirst("^/", "");
        var chain = chain(connection.pipeline().get(SslHandler.class));
        return new Peer(
                address, chain.stream().findFirst(), List.copyOf(chain.stream().skip(1).toList()));
    }

    private static List<X509Certificate> chain(SslHandler tls) {
        try {
            return Arrays.stream(tls.engine().getSession().getPeerCertificates())
                    .map(X509Certificate.class::cast)
                    .toList();
        } catch (SSLPeerUnverifiedException _) {
            return List.of();
        }
    }
}
