package io.trireme.serving;

import io.trireme.api.cache.LruMaps;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.User;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.CertPathBuilder;
import java.security.cert.CertStore;
import java.security.cert.CertificateException;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.PKIXCertPathBuilderResult;
import java.security.cert.TrustAnchor;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Date;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.ldap.LdapName;
import javax.security.auth.x500.X500Principal;

/**
 * Users by client certificate: the common name is the user, each organization a group. A
 * certificate is accepted if a chain leads from it to a client CA, and every certificate in it is
 * valid now and may be used by clients. As in Go, and unlike in PKIX, that includes the CA's own.
 */
public final class ClientCertificates {
    private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";
    private static final String ANY_USAGE = "2.5.29.37.0";
    private static final String CREDENTIAL_ID = "authentication.kubernetes.io/credential-id";

    /** Kubernetes' subject attribute for a user's UID, and the keyword that it gets here. */
    private static final String UID_OID = "1.3.6.1.4.1.57683.2";

    private static final String UID = "KUBERNETESUID";

    private static final int CACHE_MAX = ClientLimits.OF_THIS_PROCESS.credentials();

    /** The search for a chain grows fast with the number of certificates to choose from. */
    private static final int INTERMEDIATES_MAX = 5;

    private final Supplier<List<X509Certificate>> cas;
    private volatile Trust trust;
    private volatile BiConsumer<User, List<X509Certificate>> observer = (_, _) -> {};

    /**
     * @param verified chains whose signatures held; their dates are checked each time
     */
    private record Trust(List<X509Certificate> cas, Map<Presented, Verified> verified) {}

    private record Presented(X509Certificate leaf, List<X509Certificate> intermediates) {
        // Every request calls these, and the generated ones are slow until C2 has compiled them.
        @Override
        public boolean equals(Object other) {
            return other instanceof Presented that
                    && intermediates.equals(that.intermediates)
                    && leaf.equals(that.leaf);
        }

        @Override
        public int hashCode() {
            return 31 * leaf.hashCode() + intermediates.hashCode();
        }
    }

    private record Verified(User user, List<X509Certificate> chain) {}

    public ClientCertificates(List<X509Certificate> authorities) {
        this(() -> authorities);
    }

    /**
     * @param cas called for each request, so a change also applies to open connections
     */
    public ClientCertificates(Supplier<List<X509Certificate>> cas) {
        this.cas = cas;
        this.trust = new Trust(cas.get(), LruMaps.atMost(CACHE_MAX));
    }

    /** Reports each accepted certificate with its chain up to the CA. It must not block. */
    public void observe(BiConsumer<User, List<X509Certificate>> observer) {
        this.observer = observer;
    }

    /** A value that changes with the CAs, for the keys of caches that must not outlive them. */
    public int version() {
        return cas.get().hashCode();
    }

    private Trust currentTrust() {
        Trust known = trust;
        List<X509Certificate> current = cas.get();
        if (!known.cas.equals(current)) {
            known = new Trust(current, LruMaps.atMost(CACHE_MAX));
            trust = known;
        }
        return known;
    }

    /** The user of a request's certificate; empty if it has none that is valid. */
    public Optional<User> find(ApiRequest request, Instant now) {
        return request.clientCertificate()
                .flatMap(leaf -> find(leaf, request.clientIntermediates(), now));
    }

    /** The user of a certificate that a client CA has signed itself. */
    public Optional<User> find(X509Certificate certificate, Instant now) {
        return find(certificate, List.of(), now);
    }

    Optional<User> find(X509Certificate leaf, List<X509Certificate> intermediates, Instant now) {
        var presented =
                new Presented(
                        leaf,
                        intermediates.subList(
                                0, Math.min(intermediates.size(), INTERMEDIATES_MAX)));
        Trust current = currentTrust();
        Verified known = current.verified.get(presented);
        if (known == null || !isCurrent(known.chain, now)) {
            var verified = verify(presented, current.cas, now);
            if (verified.isEmpty()) {
                return Optional.empty();
            }
            known = verified.get();
            current.verified.put(presented, known);
        }
        observer.accept(known.user, known.chain);
        return Optional.of(known.user);
    }

    private static boolean isCurrent(List<X509Certificate> chain, Instant now) {
        try {
            for (var certificate : chain) {
                certificate.checkValidity(Date.from(now));
            }
            return true;
        } catch (CertificateException _) {
            return false;
        }
    }

    private Optional<Verified> verify(
            Presented presented, List<X509Certificate> authorities, Instant now) {
        var leaf = presented.leaf;
        var anchors = new LinkedHashSet<TrustAnchor>();
        for (var authority : authorities) {
            if (forClients(authority) && isCurrent(List.of(authority), now)) {
                anchors.add(new TrustAnchor(authority, null));
            }
        }
        if (anchors.isEmpty() || !isCurrent(List.of(leaf), now) || !forClients(leaf)) {
            return Optional.empty();
        }
        try {
            var chain = new ArrayList<>(List.of(leaf));
            var path = buildPath(presented, anchors, now);
            path.getCertPath().getCertificates().stream()
                    .skip(1)
                    .map(X509Certificate.class::cast)
                    .forEach(chain::add);
            chain.add(path.getTrustAnchor().getTrustedCert());
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(leaf.getEncoded());
            var extra =
                    new TreeMap<>(
                            Map.of(
                                    CREDENTIAL_ID,
                                    List.of("X509SHA256=" + HexFormat.of().formatHex(hash))));
            return userOf(leaf.getSubjectX500Principal())
                    .map(user -> new User(user.name(), user.uid(), user.groups(), extra))
                    .map(user -> new Verified(user, chain));
        } catch (GeneralSecurityException _) {
            return Optional.empty();
        }
    }

    private static PKIXCertPathBuilderResult buildPath(
            Presented presented, Set<TrustAnchor> anchors, Instant now)
            throws GeneralSecurityException {
        var issuers =
                presented.intermediates.stream()
                        .filter(issuer -> issuer.getBasicConstraints() >= 0 && forClients(issuer))
                        .toList();
        var target = new X509CertSelector();
        target.setCertificate(presented.leaf);
        var parameters = new PKIXBuilderParameters(anchors, target);
        parameters.addCertStore(
                CertStore.getInstance("Collection", new CollectionCertStoreParameters(issuers)));
        parameters.setRevocationEnabled(false);
        parameters.setDate(Date.from(now));
        return (PKIXCertPathBuilderResult) CertPathBuilder.getInstance("PKIX").build(parameters);
    }

    /** A certificate without the extension may be used for anything. */
    private static boolean forClients(X509Certificate certificate) {
        try {
            var usages = certificate.getExtendedKeyUsage();
            return usages == null || usages.contains(CLIENT_AUTH) || usages.contains(ANY_USAGE);
        } catch (CertificateException _) {
            return false;
        }
    }

    /** The user that a subject names, whoever has signed it. */
    public static Optional<User> userOf(X500Principal subject) {
        try {
            var groups = new ArrayList<String>();
            var uids = new ArrayList<String>();
            String name = "";
            // Rdns come from the last to the first, attributes of one Rdn in any order.
            for (var rdn :
                    new LdapName(subject.getName(X500Principal.RFC2253, Map.of(UID_OID, UID)))
                            .getRdns()) {
                var attributes = rdn.toAttributes().getAll();
                while (attributes.hasMore()) {
                    var attribute = attributes.next();
                    for (String value : values(attribute)) {
                        if (attribute.getID().equalsIgnoreCase("CN")) {
                            name = value;
                        } else if (attribute.getID().equalsIgnoreCase("O")) {
                            groups.add(value);
                        } else if (attribute.getID().equalsIgnoreCase(UID)) {
                            uids.add(value);
                        }
                    }
                }
            }
            return name.isEmpty() || uids.size() > 1 || uids.contains("")
                    ? Optional.empty()
                    : Optional.of(
                            new User(
                                    name,
                                    String.join("", uids),
                                    groups,
                                    Collections.emptySortedMap()));
        } catch (NamingException _) {
            return Optional.empty();
        }
    }

    private static List<String> values(Attribute attribute) throws NamingException {
        var values = new ArrayList<String>();
        for (var all = attribute.getAll(); all.hasMore(); ) {
            if (all.next() instanceof String value) {
                values.add(value);
            }
        }
        return values;
    }
}
