package io.trireme.apiserver.upstream;

import io.trireme.api.pem.PeerCertificates;
import io.trireme.serving.client.ClientTls;
import io.trireme.serving.client.ServerVerifier;

import java.io.IOException;
import java.net.Socket;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

import javax.net.ssl.SSLSocket;

/**
 * The CAs, names and client certificate for calls to another server. Keep one for all connections
 * that have the same CAs and identity: they resume each other's sessions.
 */
public final class UpstreamTls {
    private final RenewingClient client;
    private final Optional<String> serverName;
    private final Optional<String> alternativeName;

    private UpstreamTls(ClientTls tls, Optional<ClientIdentity> identity) {
        this(new RenewingClient(tls, identity), Optional.empty(), Optional.empty());
    }

    private UpstreamTls(
            RenewingClient client, Optional<String> serverName, Optional<String> alternativeName) {
        this.client = client;
        this.serverName = serverName;
        this.alternativeName = alternativeName;
    }

    /** The server must show a certificate for its name that one of the authorities has signed. */
    public static UpstreamTls verifying(
            Collection<X509Certificate> authorities, Optional<ClientIdentity> identity) {
        var verifier = new ServerVerifier(authorities, InstantSource.system());
        return new UpstreamTls(ClientTls.verifying(verifier), identity);
    }

    /** As {@link #verifying}, with CAs that may change. */
    public static UpstreamTls verifyingByCurrent(
            Supplier<List<X509Certificate>> cas, Optional<ClientIdentity> identity) {
        return new UpstreamTls(
                ClientTls.verifying(new ServerVerifier(cas, InstantSource.system())), identity);
    }

    /** As {@link #verifying}, with the machine's CAs. */
    public static UpstreamTls verifyingByWellKnown(Optional<ClientIdentity> identity) {
        // Read the environment here: like the resolver, the CAs are the machine's, not a setting.
        return verifying(SystemCas.load(System.getenv()), identity);
    }

    /**
     * As {@link #verifying}, with the CAs of a PEM bundle, or the machine's if it has no bytes.
     *
     * @throws IllegalArgumentException the bundle has no readable certificate
     */
    public static UpstreamTls verifyingByBundle(byte[] pem, Optional<ClientIdentity> identity) {
        return pem.length == 0
                ? verifyingByWellKnown(identity)
                : verifying(PeerCertificates.requireBundle(pem), identity);
    }

    /** Accepts any server. */
    public static UpstreamTls insecure(Optional<ClientIdentity> identity) {
        return new UpstreamTls(ClientTls.insecure(), identity);
    }

    /** The name that is asked for (SNI) and must stand in the certificate, if not the host's. */
    public UpstreamTls withServerName(String name) {
        return new UpstreamTls(client, Optional.of(name), Optional.empty());
    }

    /** Also accepts a certificate that has this name but not the host's. */
    public UpstreamTls withAlternativeName(String name) {
        return new UpstreamTls(client, serverName, Optional.of(name));
    }

    /** Completes a handshake on a connected socket. */
    SSLSocket secure(Socket plain, String host) throws IOException {
        String name = serverName.orElse(host);
        var names = alternativeName.map(other -> List.of(other, name)).orElse(List.of(name));
        return client.current().handshake(plain, names);
    }

    /** Builds a new client for each new certificate: a resumed session would keep the old one. */
    private static final class RenewingClient {
        private final Optional<ClientIdentity> identity;
        private Optional<ClientIdentity.Keys> keys = Optional.empty();
        private ClientTls tls;

        RenewingClient(ClientTls tls, Optional<ClientIdentity> identity) {
            this.tls = tls;
            this.identity = identity;
            renew();
        }

        synchronized ClientTls current() throws IOException {
            try {
                renew();
            } catch (IllegalArgumentException e) {
                throw new IOException(e.getMessage(), e);
            }
            return tls;
        }

        private void renew() {
            var latest = identity.map(ClientIdentity::keys);
            if (latest.isPresent() && !latest.equals(keys)) {
                tls = tls.presenting(latest.get().chain(), latest.get().key());
                keys = latest;
            }
        }
    }
}
