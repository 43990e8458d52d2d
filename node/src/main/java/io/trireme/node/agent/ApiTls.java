package io.trireme.node.agent;

import io.trireme.api.io.SslContexts;
import io.trireme.node.ApiEndpoints;

import java.net.InetAddress;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;

/**
 * TLS for connections to API servers.
 *
 * <p>The cluster CA must have certified the server as {@value ApiEndpoints#SERVER_NAME}, whichever
 * address was dialled. Every API server's certificate has that name, but not always the address in
 * the Service's endpoints. No node is issued that name automatically, but a node may have an
 * address that a server had before.
 */
final class ApiTls {

    /** A choice of the CAs to verify a server's chain against. */
    @FunctionalInterface
    interface TrustedCas {
        List<X509Certificate> select(List<X509Certificate> chain) throws CertificateException;
    }

    private ApiTls() {}

    static SSLContext context(TrustedCas cas, Optional<Credential> credential) {
        return SslContexts.of(
                SslContexts.checking((chain, type) -> verify(cas, chain, type)),
                credential
                        .map(own -> SslContexts.presenting(own.chain(), own.key()))
                        .orElse(new KeyManager[0]));
    }

    /** The subject alternative names; addresses are as {@link InetAddress} prints them. */
    static List<String> names(X509Certificate certificate) {
        try {
            return Stream.ofNullable(certificate.getSubjectAlternativeNames())
                    .flatMap(Collection::stream)
                    .map(name -> String.valueOf(name.get(1)))
                    .toList();
        } catch (CertificateParsingException _) {
            return List.of(); // Unreadable names match nothing.
        }
    }

    private static void verify(TrustedCas cas, X509Certificate[] chain, String type)
            throws CertificateException {
        List<X509Certificate> selected = cas.select(List.of(chain));
        if (selected.isEmpty()) {
            throw new CertificateException("there is no cluster CA to verify the server with");
        }
        Optional<String> dates = Credential.findDateProblem(chain[0], Instant.now());
        if (dates.isPresent()) {
            throw new CertificateException(
                    "the server's certificate "
                            + dates.get()
                            + "; check both machines' clocks with `timedatectl`");
        }
        SslContexts.trusting(selected).checkServerTrusted(chain, type);
        if (!names(chain[0]).contains(ApiEndpoints.SERVER_NAME)) {
            throw new CertificateException(
                    "not an API server: its certificate lacks the name "
                            + ApiEndpoints.SERVER_NAME);
        }
    }
}
