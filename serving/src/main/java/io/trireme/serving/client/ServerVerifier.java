package io.trireme.serving.client;

import io.trireme.api.pem.PeerCertificates;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathBuilder;
import java.security.cert.CertStore;
import java.security.cert.CertificateException;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * A verifier of servers' certificates with the rules and messages of Go's {@code crypto/x509}.
 *
 * <p>The JDK's PKIX builds and validates the path. Its trust manager is not used: that requires key
 * usage bits in the leaf which Go ignores, and skips the dates and constraints of a certificate in
 * the bundle, which Go checks.
 */
public final class ServerVerifier {
    public static final String UNKNOWN_AUTHORITY = "certificate signed by unknown authority";

    private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
    private static final String ANY_USAGE = "2.5.29.37.0";
    private static final int KEY_CERT_SIGN = 5;

    private final Supplier<List<X509Certificate>> roots;
    private final InstantSource clock;

    public ServerVerifier(Collection<X509Certificate> roots, InstantSource clock) {
        this(constant(List.copyOf(roots)), clock);
    }

    /**
     * @param roots called for each full handshake
     */
    public ServerVerifier(Supplier<List<X509Certificate>> roots, InstantSource clock) {
        this.roots = roots;
        this.clock = clock;
    }

    private static Supplier<List<X509Certificate>> constant(List<X509Certificate> roots) {
        return () -> roots;
    }

    /** Checks that the leaf, which comes first, is a root or has a valid path to one. */
    void verifyChain(List<X509Certificate> chain) throws CertificateException {
        requireUsable(chain.getFirst());
        List<X509Certificate> current = roots.get();
        if (current.contains(chain.getFirst())) {
            return;
        }
        var issuers = chain.stream().map(X509Certificate::getIssuerX500Principal).toList();
        var failures = new ArrayList<CertificateException>();
        // Try each root alone: a bundle may hold an expired CA beside its renewal.
        for (var root : current) {
            if (issuers.contains(root.getSubjectX500Principal())) {
                try {
                    verifyPath(buildPath(chain, root), root);
                    return;
                } catch (CertificateException e) {
                    failures.add(e);
                }
            }
        }
        throw failures.isEmpty() ? new CertificateException(UNKNOWN_AUTHORITY) : failures.getLast();
    }

    /** Returns the validated path from the leaf, without the root. */
    private List<X509Certificate> buildPath(List<X509Certificate> chain, X509Certificate root)
            throws CertificateException {
        var leaf = new X509CertSelector();
        leaf.setCertificate(chain.getFirst());
        try {
            var parameters = new PKIXBuilderParameters(Set.of(new TrustAnchor(root, null)), leaf);
            parameters.setRevocationEnabled(false);
            parameters.setPolicyQualifiersRejected(false);
            parameters.setDate(Date.from(clock.instant()));
            parameters.addCertStore(
                    CertStore.getInstance("Collection", new CollectionCertStoreParameters(chain)));
            var path = CertPathBuilder.getInstance("PKIX").build(parameters).getCertPath();
            return path.getCertificates().stream().map(X509Certificate.class::cast).toList();
        } catch (GeneralSecurityException e) {
            throw new CertificateException(UNKNOWN_AUTHORITY, e);
        }
    }

    /** Checks what PKIX leaves to its caller: the root itself, and extended key usage. */
    private void verifyPath(List<X509Certificate> path, X509Certificate root)
            throws CertificateException {
        requireUsable(root);
        // A version 1 root has no extensions with which to declare itself a CA.
        int intermediatesMax = root.getVersion() < 3 ? path.size() : root.getBasicConstraints();
        boolean[] usage = root.getKeyUsage();
        if (intermediatesMax < 0 || (usage != null && !usage[KEY_CERT_SIGN])) {
            throw new CertificateException(
                    UNKNOWN_AUTHORITY
                            + ": parent certificate cannot sign this kind of certificate");
        }
        if (path.size() - 1 > intermediatesMax) {
            throw new CertificateException("too many intermediates for path length constraint");
        }
        requirePermittedNames(path.getFirst(), root);
        for (var certificate : path) {
            if (certificate.getSigAlgName().startsWith("SHA1")) {
                throw new CertificateException(UNKNOWN_AUTHORITY + ": insecure algorithm SHA-1");
            }
            requireUsable(certificate);
        }
    }

    private static void requirePermittedNames(X509Certificate leaf, X509Certificate root)
            throws CertificateException {
        var permitted = new X509CertSelector();
        try {
            permitted.setNameConstraints(PeerCertificates.findNameConstraints(root).orElse(null));
        } catch (IOException e) {
            throw new CertificateException("invalid NameConstraints extension", e);
        }
        if (!permitted.match(leaf)) {
            throw new CertificateException(
                    "a root or intermediate certificate is not authorized to sign for this name");
        }
    }

    private void requireUsable(X509Certificate certificate) throws CertificateException {
        requireCurrent(certificate);
        if (certificate.hasUnsupportedCriticalExtension()) {
            throw new CertificateException("unhandled critical extension");
        }
        var usages = certificate.getExtendedKeyUsage();
        if (usages != null && !usages.contains(SERVER_AUTH) && !usages.contains(ANY_USAGE)) {
            throw new CertificateException("certificate specifies an incompatible key usage");
        }
    }

    void requireCurrent(X509Certificate certificate) throws CertificateException {
        Instant now = clock.instant().truncatedTo(ChronoUnit.SECONDS);
        Instant start = certificate.getNotBefore().toInstant();
        Instant end = certificate.getNotAfter().toInstant();
        if (now.isBefore(start) || now.isAfter(end)) {
            throw new CertificateException(
                    "certificate has expired or is not yet valid: current time %s is %s"
                            .formatted(now, now.isAfter(end) ? "after " + end : "before " + start));
        }
    }
}
