package io.trireme.store.ratis.transport;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.trireme.common.pem.Pem;
import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.config.StoreTls;
import io.trireme.store.ratis.files.MemberStartException;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/**
 * TLS 1.3 between members: both show a certificate of the store's authority, and that of the one
 * who is called names the host by which it was reached. Netty uses BoringSSL where that loads.
 */
public final class PeerTls {
    /** Agreed on in the handshake (RFC 7301), so that another protocol is refused there. */
    static final String PROTOCOL = "trireme-raft/1";

    private volatile SslContext client;
    private volatile SslContext server;

    private PeerTls() {}

    /**
     * @throws MemberStartException if a file cannot be read, or does not hold what it should
     */
    public static PeerTls read(StoreConfig config) {
        StoreTls files = config.tls();
        try {
            var tls = new PeerTls();
            tls.reload(
                    Pem.read(files.certificate(), Pem::certificates),
                    Pem.read(files.key(), Pem::privateKey),
                    Pem.read(files.authority(), Pem::certificates));
            return tls;
        } catch (IOException | IllegalArgumentException e) {
            throw new MemberStartException(
                    "member %s cannot use its certificate: %s"
                            .formatted(config.self(), e.getMessage()),
                    e);
        }
    }

    /** Uses another certificate and other CAs for new connections, in both directions. */
    public void reload(List<X509Certificate> chain, PrivateKey key, List<X509Certificate> cas)
            throws SSLException {
        var calling =
                build(
                        SslContextBuilder.forClient()
                                .keyManager(key, chain)
                                .endpointIdentificationAlgorithm("HTTPS"),
                        cas);
        server = build(SslContextBuilder.forServer(key, chain).clientAuth(ClientAuth.REQUIRE), cas);
        client = calling;
    }

    private static SslContext build(SslContextBuilder builder, List<X509Certificate> cas)
            throws SSLException {
        return builder.trustManager(cas)
                .protocols("TLSv1.3")
                .applicationProtocolConfig(
                        new ApplicationProtocolConfig(
                                Protocol.ALPN,
                                SelectorFailureBehavior.NO_ADVERTISE,
                                SelectedListenerFailureBehavior.ACCEPT,
                                PROTOCOL))
                .build();
    }

    SSLEngine engineFor(InetSocketAddress target) {
        return client.newEngine(ByteBufAllocator.DEFAULT, target.getHostString(), target.getPort());
    }

    SSLEngine serverEngine() {
        return server.newEngine(ByteBufAllocator.DEFAULT);
    }
}
