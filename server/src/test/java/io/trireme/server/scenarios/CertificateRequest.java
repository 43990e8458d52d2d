package io.trireme.server.scenarios;

import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.ExtensionsGenerator;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequestBuilder;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.util.ArrayList;
import java.util.Base64;

/** A request for a certificate as a recording describes it. */
final class CertificateRequest {
    private CertificateRequest() {}

    /**
     * As a field of an object holds it.
     *
     * @param words such as {@code O=dev CN=alice DNS:n1}
     */
    static String base64(String words) throws IOException {
        var subject = new X500NameBuilder();
        var names = new ArrayList<GeneralName>();
        for (String word : words.strip().split(" ", -1)) {
            if (word.startsWith("O=")) {
                subject.addRDN(BCStyle.O, word.substring(2));
            } else if (word.startsWith("CN=")) {
                subject.addRDN(BCStyle.CN, word.substring(3));
            } else if (word.startsWith("DNS:")) {
                names.add(new GeneralName(GeneralName.dNSName, word.substring(4)));
            } else {
                throw new IllegalArgumentException("not understood: " + word);
            }
        }
        try {
            var generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(256);
            var keys = generator.generateKeyPair();
            var request =
                    new JcaPKCS10CertificationRequestBuilder(subject.build(), keys.getPublic());
            if (!names.isEmpty()) {
                var extensions = new ExtensionsGenerator();
                extensions.addExtension(
                        Extension.subjectAlternativeName,
                        false,
                        new GeneralNames(names.toArray(GeneralName[]::new)));
                request.addAttribute(
                        PKCSObjectIdentifiers.pkcs_9_at_extensionRequest, extensions.generate());
            }
            var signer = new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate());
            String der =
                    Base64.getMimeEncoder(64, new byte[] {'\n'})
                            .encodeToString(request.build(signer).getEncoded());
            String pem =
                    "-----BEGIN CERTIFICATE REQUEST-----\n"
                            + der
                            + "\n-----END CERTIFICATE REQUEST-----\n";
            return Base64.getEncoder().encodeToString(pem.getBytes(StandardCharsets.US_ASCII));
        } catch (GeneralSecurityException | OperatorCreationException e) {
            throw new IllegalStateException(e);
        }
    }
}
