package io.trireme.node.agent;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.trireme.api.nodeclaim.KeyProof;
import io.trireme.common.pem.Pem;

import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** A certificate chain and its private key. One file holds both, so they are replaced together. */
record Credential(List<X509Certificate> chain, PrivateKey key) {
    private static final double ROTATION_MIN = 0.7;
    private static final double ROTATION_MAX = 0.9;

    /**
     * @throws IllegalArgumentException if the certificate or the key is missing or unreadable
     */
    static Credential parse(byte[] pem) {
        return new Credential(Pem.certificates(pem), Pem.privateKey(pem));
    }

    X509Certificate certificate() {
        return chain.getFirst();
    }

    Instant notAfter() {
        return certificate().getNotAfter().toInstant();
    }

    boolean isExpired(Instant now) {
        return !now.isBefore(notAfter());
    }

    boolean isNotYetValid(Instant now) {
        return now.isBefore(certificate().getNotBefore().toInstant());
    }

    /** Completes "the certificate …" if it is not valid at this time. */
    static Optional<String> findDateProblem(X509Certificate certificate, Instant now) {
        Instant from = certificate.getNotBefore().toInstant();
        Instant until = certificate.getNotAfter().toInstant();
        if (!now.isBefore(from) && now.isBefore(until)) {
            return Optional.empty();
        }
        // Minutes, so that a loop that logs each new reason stays quiet in between.
        return Optional.of(
                "%s, and this machine's clock shows %s"
                        .formatted(
                                now.isBefore(from)
                                        ? "is not valid before " + from
                                        : "expired at " + until,
                                now.truncatedTo(ChronoUnit.MINUTES)));
    }

    /** A random time at 70 to 90 % of the lifetime, so that nodes do not all rotate at once. */
    Instant rotationTime(RandomGenerator random) {
        return rotationTime(certificate().getNotBefore().toInstant(), notAfter(), random);
    }

    static Instant rotationTime(Instant notBefore, Instant notAfter, RandomGenerator random) {
        long lifetimeMillis = Duration.between(notBefore, notAfter).toMillis();
        return notBefore.plusMillis(
                (long) (lifetimeMillis * random.nextDouble(ROTATION_MIN, ROTATION_MAX)));
    }

    byte[] certificatePem() {
        return Pem.text(chain).getBytes(US_ASCII);
    }

    /** The annotations that show a CSR to come from the holder of this certificate. */
    Map<String, String> proofFor(String request) {
        try {
            return KeyProof.create(request, certificatePem(), key);
        } catch (GeneralSecurityException e) {
            throw new AgentConfigException("cannot sign with the key of " + this, e);
        }
    }

    byte[] keyPem() {
        return Pem.text(key).getBytes(US_ASCII);
    }

    byte[] pem() {
        return (Pem.text(chain) + Pem.text(key)).getBytes(US_ASCII);
    }

    @Override
    public String toString() {
        return certificate().getSubjectX500Principal() + " until " + notAfter();
    }
}
