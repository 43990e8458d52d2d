package io.trireme.deploy.certificates;

import io.trireme.apiserver.metrics.MetricSource;
import io.trireme.deploy.config.ServerConfig;
import io.trireme.deploy.pki.CertificateRenewal;
import io.trireme.deploy.pki.Issued;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/** Renews a server's certificates when they are due, and loads files that have changed. */
public final class CertificateRotation implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(CertificateRotation.class);
    private static final Duration POLL = Duration.ofSeconds(5);
    private static final Duration CLOSE_LIMIT = Duration.ofSeconds(5);

    /** Polls between two checks for renewal and expiry: an hour and a day. */
    private static final int RENEWAL_POLLS = 720;

    private static final int WARNING_POLLS = 24 * RENEWAL_POLLS;

    private final ServerConfig config;
    private final InstantSource clock;
    private final LoadedKeys keys;
    private final ReentrantLock reloading = new ReentrantLock();
    private final CertificateExpiry expiry = new CertificateExpiry();
    private final List<LoadedCertificate> loaded = new ArrayList<>();
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread thread =
            Thread.ofVirtual().name("certificate-rotation").unstarted(this::run);

    private volatile boolean renewable;

    private CertificateRotation(ServerConfig config, InstantSource clock) throws IOException {
        this.keys = new LoadedKeys(config.pkiDir(), clock);
        this.config = config;
        this.clock = clock;
    }

    /** Reads the files. Call it before the listeners read them, so that no change is missed. */
    public static CertificateRotation open(ServerConfig config, InstantSource clock)
            throws IOException {
        var rotation = new CertificateRotation(config, clock);
        for (var files : config.certificates()) {

            rotation.loaded.add(LoadedCertificate.read(files, rotation.expiry));
        }
        return rotation;
    }

    /**
     * Finishes interrupted replacements and renews what is due and can be renewed here. A failure
     * is logged: the certificate in use may be valid for months.
     */
    public static void renewDue(ServerConfig config, Instant now) {
        for (var renewal : CertificateRenewal.of(config)) {
            try {
                renewal.files().recover();
                if (renewal.isDue(now) && renewal.findObstacle().isEmpty()) {
                    Issued issued = renewal.renew(List.of(), now);
                    log.atInfo()
                            .addKeyValue("file", issued.file())
                            .addKeyValue("expires", issued.expires())
                            .log("certificate renewed");
                }
            } catch (IOException | RuntimeException e) {
                log.atWarn()
                        .addKeyValue("file", renewal.files().certificate())
                        .addKeyValue("reason", e)
                        .log("certificate renewal failed");
            }
        }
    }

    /** Registers the user of a certificate, before {@link #start}. */
    public void onChange(Path certificate, LoadedCertificate.Listener listener) {
        loaded.stream().filter(one -> one.isOf(certificate)).forEach(one -> one.listen(listener));
    }

    /**
     * Whether {@code ca.crt} verifies the API's certificate, which an outside CA may have issued.
     */
    public boolean verifiesOwnApi() {
        return loaded.stream()
                .anyMatch(one -> one.isOf(config.apiCertificate()) && one.isSignedByCa());
    }

    public LoadedKeys keys() {
        return keys;
    }

    public MetricSource metrics() {
        return expiry;
    }

    /** The earliest expiry among the certificates in use, those of the CAs included. */
    public Optional<Instant> findExpiry() {
        return expiry.findEarliest();
    }

    /** Whether this server could renew all of its certificates at the last check. */
    public boolean isRenewable() {
        return renewable;
    }

    private boolean checkRenewable() {
        try {
            for (var renewal : CertificateRenewal.of(config)) {
                if (renewal.findObstacle().isPresent()) {
                    return false;
                }
            }
            return true;
        } catch (IOException | RuntimeException e) {
            log.atDebug().setCause(e).log("cannot check whether certificates can be renewed");
            return false;
        }
    }

    public void start() {
        thread.start();
    }

    /** Loads the files that have changed. Returns why one of them is not in use, if any is not. */
    public Optional<String> reload() {
        reloading.lock();
        try {
            var rejections = new ArrayList<String>();
            loaded.forEach(one -> rejections.add(one.reload(clock.instant())));
            rejections.addAll(keys.reload());
            return rejections.stream().filter(reason -> !reason.isEmpty()).findFirst();
        } finally {
            reloading.unlock();
        }
    }

    private void run() {
        try {
            long polls = 0;
            do {
                if (polls % RENEWAL_POLLS == 0) {
                    renewDue(config, clock.instant());
                    renewable = checkRenewable();
                }
                reload();
                if (polls++ % WARNING_POLLS == 0) {
                    expiry.warn(clock.instant());
                }
            } while (!closed.await(POLL.toMillis(), TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            log.atWarn().setCause(e).log("certificate rotation was interrupted");
        }
    }

    @Override
    public void close() {
        closed.countDown();
        try {
            if (thread.isAlive()) {
                thread.join(CLOSE_LIMIT);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
