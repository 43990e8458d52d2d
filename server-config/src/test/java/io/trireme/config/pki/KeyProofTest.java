package io.trireme.config.pki;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.api.nodeclaim.KeyProof;
import io.trireme.common.pem.Pem;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** It is in this module because it needs a CA. */
final class KeyProofTest {
    @TempDir Path pki;

    private Map<String, String> proof(String ca, boolean client) throws Exception {
        var subject =
                new CertificateAuthority.Subject(
                        "system:node:n", List.of("system:nodes"), List.of("n"), !client, client);
        String name = ca + "-" + client;
        CertificateAuthority.openOrCreate(pki, ca, Instant.now())
                .issue(pki, name, subject, Instant.now());
        return KeyProof.create(
                "request",
                Files.readAllBytes(pki.resolve(name + ".crt")),
                Pem.privateKey(Files.readAllBytes(pki.resolve(name + ".key"))));
    }

    @Test
    void proofNeedsAClientCertificateOfTheCaAndIsValidForOneRequest() throws Exception {
        var proof = new TreeMap<>(proof("ca", true));
        String ca = Files.readString(pki.resolve("ca.crt"));

        assertTrue(KeyProof.verify("request", proof, ca).isPresent());
        assertEquals(Optional.empty(), KeyProof.verify("another request", proof, ca));
        assertEquals(Optional.empty(), KeyProof.verify("request", proof("ca", false), ca));
        assertEquals(Optional.empty(), KeyProof.verify("request", proof("other", true), ca));
        proof.replaceAll((_, _) -> "malformed");
        assertEquals(Optional.empty(), KeyProof.verify("request", proof, ca));
    }
}
