package io.trireme.node.agent;

import com.codahale.metrics.Counter;
import com.codahale.metrics.MetricRegistry;

import io.trireme.client.ApiClientException;
import io.trireme.common.loop.BackgroundLoop;
import io.trireme.common.loop.Backoff;
import io.trireme.common.loop.Wakeup;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** A loop that keeps one certificate current. It stores a new one before it puts it to use. */
final class CertificateRotation implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(CertificateRotation.class);

    /**
     * The longest sleep, since the wall clock can jump. It is also the least time between two
     * rotations, so a clock that is far ahead does not flood the servers with requests.
     */
    private static final Duration CHECK_INTERVAL = Duration.ofMinutes(1);

    /** The source of new certificates. */
    @FunctionalInterface
    interface Issuer {
        Credential issue(Optional<Credential> current) throws IOException, InterruptedException;
    }

    private final NodeCertificate certificate;
    private final DataDirectory directory;
    private final TrustStore trust;
    private final InstantSource clock;
    private final RandomGenerator random;
    private final Counter failures = new Counter();
    private final Wakeup wakeup = new Wakeup();
    private final Semaphore trustChanges = new Semaphore(0);
    private volatile Optional<Credential> inUse = Optional.empty();
    private volatile Optional<Credential> revoked = Optional.empty();
    private Optional<BackgroundLoop> thread = Optional.empty();

    CertificateRotation(
            NodeCertificate certificate,
            DataDirectory directory,
            TrustStore trust,
            InstantSource clock,
            RandomGenerator random) {
        this.certificate = certificate;
        this.directory = directory;
        this.trust = trust;
        this.clock = clock;
        this.random = random;
    }

    /**
     * @param initial empty if the first certificate is still to be requested
     * @param user receives each new certificate
     */
    void start(Optional<Credential> initial, Issuer issuer, Consumer<Credential> user) {
        inUse = initial;
        thread =
                Optional.of(
                        BackgroundLoop.restarting(
                                        certificate.purpose() + "-certificate",
                                        () -> run(initial, issuer, user))
                                .start());
    }

    /** Registers the kubelet's metrics for this certificate. Without one, it never expires. */
    void register(MetricRegistry metrics) {
        String side = certificate.isServing() ? "server" : "client";
        metrics.registerGauge(
                "kubelet_certificate_manager_" + side + "_ttl_seconds",
                () -> inUse.map(this::secondsLeft).orElse(Double.POSITIVE_INFINITY));
        metrics.register(
                certificate.isServing()
                        ? "kubelet_server_expiration_renew_errors"
                        : "kubelet_certificate_manager_client_expiration_renew_errors",
                failures);
    }

    private double secondsLeft(Credential credential) {
        return (double) Duration.between(clock.instant(), credential.notAfter()).toSeconds();
    }

    /** Records the servers' last response to a certificate. A revoked one is replaced at once. */
    void setRevoked(Credential credential, boolean isRevoked) {
        revoked = isRevoked ? Optional.of(credential) : Optional.empty();
        if (isRevoked) {
            wakeup.signal();
        }
    }

    boolean isRevoked(Optional<Credential> credential) {
        return credential.isPresent() && credential.equals(revoked);
    }

    /** Whether the certificate in use is from an earlier CA. */
    boolean isOutdated() {
        return inUse.filter(trust::isOutdated).isPresent();
    }

    /** Whether the certificate in use is from a CA that the cluster has dropped. */
    boolean isDropped() {
        return inUse.filter(trust::isDropped).isPresent();
    }

    /** Has an outdated certificate replaced at once. */
    void trustChanged() {
        if (isOutdated()) {
            trustChanges.release();
            wakeup.signal();
        }
    }

    private void pause(Duration length) throws InterruptedException {
        boolean _ = trustChanges.tryAcquire(length.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void run(Optional<Credential> initial, Issuer issuer, Consumer<Credential> user)
            throws InterruptedException {
        Optional<Credential> current = initial;
        // If a new certificate is not valid yet either, this clock is slow, and another is no use.
        boolean clockAgreed = true;
        while (true) {
            Instant due = current.map(one -> one.rotationTime(random)).orElse(Instant.MIN);
            while (clock.instant().isBefore(due)
                    && !isRevoked(current)
                    && !isOutdated()
                    && !(clockAgreed && current.orElseThrow().isNotYetValid(clock.instant()))) {
                wakeup.await(CHECK_INTERVAL);
            }
            trustChanges.drainPermits();
            Credential next = renew(current, issuer);
            current = Optional.of(next);
            clockAgreed = !next.isNotYetValid(clock.instant());
            user.accept(next);
            inUse = current;
            log.atInfo()
                    .addKeyValue("certificate", certificate.purpose())
                    .addKeyValue("notAfter", next.notAfter())
                    .log("new certificate in use");
            pause(CHECK_INTERVAL);
        }
    }

    private Credential renew(Optional<Credential> current, Issuer issuer)
            throws InterruptedException {
        var backoff = new Backoff(Duration.ofSeconds(2), Duration.ofMinutes(5));
        while (true) {
            try {
                Credential next = issuer.issue(current);
                directory.write(certificate.fileName(), next.pem());
                return next;
            } catch (IOException | ApiClientException | AgentConfigException e) {
                failures.inc();
                log.atWarn()
                        .addKeyValue("certificate", certificate.purpose())
                        .addKeyValue("reason", e.getMessage())
                        .log("cannot get a new certificate, retrying");
                pause(backoff.next());
            }
        }
    }

    @Override
    public void close() {
        thread.ifPresent(Threads::stop);
    }
}
