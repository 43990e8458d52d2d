package io.trireme.config.pki;

import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The usages of {@code certificates.k8s.io/v1}, as X.509 has them. */
final class KeyUsages {
    private static final Map<String, Integer> BITS =
            Map.of(
                    "signing", KeyUsage.digitalSignature,
                    "digital signature", KeyUsage.digitalSignature,
                    "content commitment", KeyUsage.nonRepudiation,
                    "key encipherment", KeyUsage.keyEncipherment,
                    "key agreement", KeyUsage.keyAgreement,
                    "data encipherment", KeyUsage.dataEncipherment,
                    "cert sign", KeyUsage.keyCertSign,
                    "crl sign", KeyUsage.cRLSign,
                    "encipher only", KeyUsage.encipherOnly,
                    "decipher only", KeyUsage.decipherOnly);

    /** In the order in which certificates name them. */
    private static final Map<String, KeyPurposeId> PURPOSES = purposes();

    private KeyUsages() {}

    private static Map<String, KeyPurposeId> purposes() {
        var purposes = new LinkedHashMap<String, KeyPurposeId>();
        purposes.put("any", KeyPurposeId.anyExtendedKeyUsage);
        purposes.put("server auth", KeyPurposeId.id_kp_serverAuth);
        purposes.put("client auth", KeyPurposeId.id_kp_clientAuth);
        purposes.put("code signing", KeyPurposeId.id_kp_codeSigning);
        purposes.put("email protection", KeyPurposeId.id_kp_emailProtection);
        purposes.put("s/mime", KeyPurposeId.id_kp_emailProtection);
        purposes.put("ipsec end system", KeyPurposeId.id_kp_ipsecEndSystem);
        purposes.put("ipsec tunnel", KeyPurposeId.id_kp_ipsecTunnel);
        purposes.put("ipsec user", KeyPurposeId.id_kp_ipsecUser);
        purposes.put("timestamping", KeyPurposeId.id_kp_timeStamping);
        purposes.put("ocsp signing", KeyPurposeId.id_kp_OCSPSigning);
        purposes.put("microsoft sgc", purpose("1.3.6.1.4.1.311.10.3.3"));
        purposes.put("netscape sgc", purpose("2.16.840.1.113730.4.1"));
        return purposes;
    }

    private static KeyPurposeId purpose(String id) {
        return KeyPurposeId.getInstance(new ASN1ObjectIdentifier(id));
    }

    /**
     * What the key itself may do; empty if no usage says anything of it.
     *
     * @throws IllegalArgumentException for a usage that the API does not have
     */
    static Optional<KeyUsage> ofKey(Collection<String> usages) {
        int bits = 0;
        for (String usage : usages) {
            if (!BITS.containsKey(usage) && !PURPOSES.containsKey(usage)) {
                throw new IllegalArgumentException("no such usage: " + usage);
            }
            bits |= BITS.getOrDefault(usage, 0);
        }
        return bits == 0 ? Optional.empty() : Optional.of(new KeyUsage(bits));
    }

    /** What the certificate is for; empty if no usage says anything of it. */
    static Optional<ExtendedKeyUsage> ofCertificate(Collection<String> usages) {
        var wanted = Set.copyOf(usages);
        var purposes =
                PURPOSES.entrySet().stream()
                        .filter(entry -> wanted.contains(entry.getKey()))
                        .map(Map.Entry::getValue)
                        .distinct()
                        .toArray(KeyPurposeId[]::new);
        return purposes.length == 0
                ? Optional.empty()
                : Optional.of(new ExtendedKeyUsage(purposes));
    }
}
