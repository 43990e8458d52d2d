package io.trireme.api.pem;

import org.bouncycastle.asn1.ASN1IA5String;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.ASN1Set;
import org.bouncycastle.asn1.pkcs.Attribute;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;

/** Reads the subject alternative names from a certificate request's attributes (RFC 2985). */
final class RequestedNames {
    private RequestedNames() {}

    static List<GeneralName> of(ASN1Set attributes) {
        var names = new ArrayList<GeneralName>();
        var seen = new HashSet<ASN1ObjectIdentifier>();
        for (var extension : extensions(attributes)) {
            if (!seen.add(extension.getExtnId())) {
                throw new IllegalArgumentException(
                        "x509: certificate request contains duplicate requested extensions");
            }
            if (extension.getExtnId().equals(Extension.subjectAlternativeName)) {
                byte[] value = extension.getExtnValue().getOctets();
                names.addAll(List.of(StrictAsn1.read(value, GeneralNames::getInstance).getNames()));
            }
        }
        names.forEach(RequestedNames::check);
        return List.copyOf(names);
    }

    private static List<Extension> extensions(ASN1Set attributes) {
        var extensions = new ArrayList<Extension>();
        for (var element : attributes) {
            var attribute = StrictAsn1.as(element, Attribute::getInstance);
            if (!attribute.getAttrType().equals(PKCSObjectIdentifiers.pkcs_9_at_extensionRequest)) {
                continue;
            }
            for (var value : attribute.getAttrValues()) {
                for (var extension : StrictAsn1.as(value, ASN1Sequence::getInstance)) {
                    extensions.add(StrictAsn1.as(extension, Extension::getInstance));
                }
            }
        }
        return extensions;
    }

    private static void check(GeneralName name) {
        if (name.getName() instanceof ASN1IA5String text
                && !ASN1IA5String.isIA5String(text.getString())) {
            String kind =
                    switch (name.getTagNo()) {
                        case GeneralName.rfc822Name -> "rfc822Name";
                        case GeneralName.dNSName -> "dNSName";
                        default -> "uniformResourceIdentifier";
                    };
            throw new IllegalArgumentException("x509: SAN " + kind + " is malformed");
        }
        if (name.getName() instanceof ASN1OctetString address
                && address.getOctets().length != 4
                && address.getOctets().length != 16) {
            throw new IllegalArgumentException(
                    "x509: cannot parse IP address of length " + address.getOctets().length);
        }
    }
}
