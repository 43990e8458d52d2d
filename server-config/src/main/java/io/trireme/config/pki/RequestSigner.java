package io.trireme.config.pki;

import io.trireme.api.pem.CertificateRequest;
import io.trireme.common.pem.Pem;
import io.trireme.config.ConfigException;
import io.trireme.controllers.certificates.CertificateSigner;
import io.trireme.controllers.certificates.CertificateTerms;

import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.x500.AttributeTypeAndValue;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.pkcs.PKCS10CertificationRequest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Signs requests for certificates with the key of the authority for clients and API servers. Of a
 * request only the public key, the usual parts of the subject and the alternative names that
 * Kubernetes knows are taken over.
 */
public final class RequestSigner implements CertificateSigner {
    private static final Logger log = LoggerFactory.getLogger(RequestSigner.class);

    /** What Go's x509 keeps of a subject. Others could say more of a user than was looked at. */
    private static final Set<ASN1ObjectIdentifier> SUBJECT =
            Set.of(
                    BCStyle.C,
                    BCStyle.O,
                    BCStyle.OU,
                    BCStyle.L,
                    BCStyle.ST,
                    BCStyle.STREET,
                    BCStyle.POSTAL_CODE,
                    BCStyle.CN,
                    BCStyle.SERIALNUMBER);

    private static final Set<Integer> ALTERNATIVE_NAMES =
            Set.of(
                    GeneralName.rfc822Name,
                    GeneralName.dNSName,
                    GeneralName.uniformResourceIdentifier,
                    GeneralName.iPAddress);

    private final CertificateAuthority authority;

    private final Set<String> apiServerHosts;

    private RequestSigner(CertificateAuthority authority, Set<String> apiServerHosts) {
        this.apiServerHosts = Set.copyOf(apiServerHosts);
        this.authority = authority;
    }

    /** The signer of a folder; empty where the authority's key is kept elsewhere. */
    public static Optional<RequestSigner> find(Path folder, Instant now) throws IOException {
        Path key = folder.resolve("ca.key");
        return Files.exists(key)
                ? Optional.of(
                        new RequestSigner(
                                CertificateAuthority.open(folder.resolve("ca.crt"), key, now),
                                readApiServerHosts(folder)))
                : Optional.empty();
    }

    private static Set<String> readApiServerHosts(Path folder) throws IOException {
        var hosts = new TreeSet<String>();
        try (var files = Files.newDirectoryStream(folder, "*-apiserver.crt")) {
            for (Path file : files) {
                try {
                    hosts.addAll(CertificateAuthority.addressesOf(PemFiles.readCertificate(file)));
                } catch (ConfigException | IOException e) {
                    // It is another server's file, whose damage must not stop this server.
                    log.atWarn()
                            .addKeyValue("file", file)
                            .addKeyValue("reason", e.getMessage())
                            .log("skipping an unreadable API server certificate");
                }
            }
        }
        return hosts;
    }

    @Override
    public Set<String> apiServerHosts() {
        return apiServerHosts;
    }

    @Override
    public Instant validUntil() {
        return authority.certificate().getNotAfter().toInstant();
    }

    @Override
    public String sign(byte[] request, CertificateTerms terms) {
        try {
            var asked = new PKCS10CertificationRequest(CertificateRequest.parse(request).der());

            var builder =
                    new X509v3CertificateBuilder(
                            authority.name(),
                            CertificateAuthority.newSerial(),
                            Date.from(terms.notBefore()),
                            Date.from(terms.notAfter()),
                            subject(asked.getSubject()),
                            asked.getSubjectPublicKeyInfo());
            var keyUsage = KeyUsages.ofKey(terms.usages());
            if (keyUsage.isPresent()) {
                builder.addExtension(Extension.keyUsage, true, keyUsage.get());
            }
            var purposes = KeyUsages.ofCertificate(terms.usages());
            if (purposes.isPresent()) {
                builder.addExtension(Extension.extendedKeyUsage, false, purposes.get());
            }
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
            authority.identify(builder);
            var names = alternativeNames(asked);
            if (names.length > 0) {
                builder.addExtension(
                        Extension.subjectAlternativeName, false, new GeneralNames(names));
            }
            String issued = Pem.text(authority.signed(builder));
            // A client that read the CA before a rotation verifies the server by the cross
            // certificate.
            return terms.usages().contains("server auth")
                    ? issued + Pem.text(authority.crossCertificate())
                    : issued;
        } catch (IOException e) {
            throw new IllegalArgumentException("not a certificate signing request", e);
        }
    }

    /** Of several common names the last alone, since it is the one that was looked at. */
    private static X500Name subject(X500Name asked) {
        List<AttributeTypeAndValue> attributes =
                Arrays.stream(asked.getRDNs())
                        .flatMap(part -> Arrays.stream(part.getTypesAndValues()))
                        .filter(attribute -> SUBJECT.contains(attribute.getType()))
                        .toList();
        var subject = new X500NameBuilder();
        int commonName =
                attributes.stream()
                        .map(AttributeTypeAndValue::getType)
                        .toList()
                        .lastIndexOf(BCStyle.CN);
        for (int i = 0; i < attributes.size(); i++) {
            if (i == commonName || !attributes.get(i).getType().equals(BCStyle.CN)) {
                subject.addRDN(attributes.get(i));
            }
        }
        return subject.build();
    }

    private static GeneralName[] alternativeNames(PKCS10CertificationRequest asked) {
        Extensions extensions = asked.getRequestedExtensions();
        GeneralNames names =
                extensions == null
                        ? null
                        : GeneralNames.fromExtensions(extensions, Extension.subjectAlternativeName);
        return names == null
                ? new GeneralName[0]
                : Arrays.stream(names.getNames())
                        .filter(name -> ALTERNATIVE_NAMES.contains(name.getTagNo()))
                        .toArray(GeneralName[]::new);
    }
}
