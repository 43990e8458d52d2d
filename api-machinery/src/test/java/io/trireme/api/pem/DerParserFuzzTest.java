package io.trireme.api.pem;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertFalse;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.fuzz.FuzzSuite;
import io.trireme.api.fuzz.FuzzTarget;
import io.trireme.common.pem.Pem;
import io.trireme.common.pem.PemBlock;

import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.CertificateException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Keys, certificates and certificate requests, and the PEM text around them. */
final class DerParserFuzzTest implements FuzzSuite {
    @Override
    public List<FuzzTarget> targets(Path directory) throws Exception {
        byte[] certificate = MalformedDerTest.A.getBytes(UTF_8);
        var requests = new ArrayList<byte[]>();
        for (String name : List.of("ec", "rsa", "pss", "ed25519", "kubelet", "names")) {
            requests.add(der(CertificateRequestTest.file(name)));
        }
        Predicate<Exception> rejected = error -> error.getClass() == IllegalArgumentException.class;
        return List.of(
                new FuzzTarget("pem", List.of(certificate), DerParserFuzzTest::readChain, rejected),
                new FuzzTarget(
                        "der-certificate",
                        List.of(der(certificate)),
                        der -> PeerCertificates.findNameConstraints(PeerCertificates.parse(der)),
                        CertificateException.class::isInstance),
                new FuzzTarget("der-request", requests, DerParserFuzzTest::readRequest, rejected),
                new FuzzTarget("der-key", keys(), DerParserFuzzTest::readKey, rejected));
    }

    private static List<byte[]> keys() throws GeneralSecurityException {
        var keys = new ArrayList<byte[]>();
        for (var size : Map.of("EC", 256, "RSA", 512, "Ed25519", 255).entrySet()) {
            var generator = KeyPairGenerator.getInstance(size.getKey());
            generator.initialize(size.getValue());
            KeyPair pair = generator.generateKeyPair();
            keys.add(pair.getPrivate().getEncoded());
            keys.add(pair.getPublic().getEncoded());
        }
        return keys;
    }

    private static void readChain(byte[] pem) {
        assertDoesNotThrow(() -> IssuedCertificates.fault(pem));
        assertFalse(PeerCertificates.requireBundle(pem).isEmpty());
    }

    private static void readRequest(byte[] der) {
        var request = CertificateRequest.parse(pem("CERTIFICATE REQUEST", der));
        assertArrayEquals(der, request.der());
        assertDoesNotThrow(request::findHosts);
        request.requireSignature();
    }

    private static void readKey(byte[] der) {
        try {
            Pem.privateKey(pem("PRIVATE KEY", der));
        } catch (IllegalArgumentException _) {
            Pem.publicKeys(pem("PUBLIC KEY", der));
        }
    }

    private static byte[] pem(String type, byte[] der) {
        return Pem.text(type, der).getBytes(UTF_8);
    }

    private static byte[] der(byte[] pem) {
        return PemBlock.wellFormed(pem).getFirst().der();
    }
}
