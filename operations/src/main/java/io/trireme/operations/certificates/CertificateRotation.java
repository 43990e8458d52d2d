package io.trireme.operations.certificates;

import io.trireme.apiserver.metrics.MetricSource;
import io.trireme.config.ConfigException;
import io.trireme.config.ServerConfig;
import io.trireme.config.feature.Feature;
import io.trireme.config.pki.CertificateAuthority;
import io.trireme.config.pki.CertificateRenewal;
import io.trireme.config.pki.DurableFile;
import io.trireme.config.pki.Issued;
import io.trireme.config.report.Problem;
import io.trireme.config.report.ServerReports;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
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
public final class CertificateRotation implements Feature {
    private static final Logger log = LoggerFactory.getLogger(CertificateRotation.class);
    private static final Duration POLL = Duration.ofSeconds(5);
    private static final Duration CLOSE_LIMIT = Duration.ofSeconds(5);

    private static final Duration RENEWAL_PERIOD = Duration.ofHours(1);
    private static final long WARNING_POLLS = Duration.ofDays(1).dividedBy(POLL);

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

    /** The wall time of the last check for renewal. Owned by the thread. */
    private Instant checked = Instant.MIN;

    /** Why the last poll did not use a file. Owned by the thread. */
    private Optional<String> rejection = Optional.empty();

    /** Whether the pki-dir may hold temporary files. Owned by the thread. */
    private boolean untidy;

    private CertificateRotation(ServerConfig config, InstantSource clock) throws IOException {
        this.keys = new LoadedKeys(config, clock);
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
        try {
            new ApiCertificateNames(config).addMissing(now);
        } catch (IOException | RuntimeException e) {
            log.atWarn().addKeyValue("reason", e).log("cannot add the names of tls-san");
        }
    }

    /** Adds the names of a changed configuration to the API's certificate, and serves it. */
    public void addNames(ServerConfig next) {
        try {
            new ApiCertificateNames(next).addMissing(clock.instant());
        } catch (IOException e) {
            throw new ConfigException("cannot replace " + next.apiCertificate() + ": " + e, e);
        }
        reload();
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

    @Override
    public void addToReport(ObjectNode report) {
        report.putObject("certificates")
                .put("expire", expiry.findEarliest().map(Instant::toString).orElse(null))
                .put("renewable", renewable)
                .put("trust", keys.digest());
    }

    @Override
    public List<Problem> problems(ServerReports servers) {
        return problemsOf(servers);
    }

    /** The certificates of all servers that have expired, or will soon. Pure. */
    public static List<Problem> problemsOf(ServerReports servers) {
        var problems = new ArrayList<Problem>();
        String command = "sudo trireme certificates status";
        for (var earliest : servers.read("/certificates/expire", Instant.class).entrySet()) {
            String subject = "a certificate of " + earliest.getKey();
            Instant end = earliest.getValue();
            if (end.isBefore(servers.now().plus(CertificateAuthority.RENEWAL_LEAD))) {
                Problem problem =
                        end.isAfter(servers.now())
                                ? Problem.warning(
                                        "certificate-expiring",
                                        subject + " expires at " + end,
                                        command)
                                : Problem.error(
                                        "certificate-expired", subject + " has expired", command);
                problems.add(problem.on(earliest.getKey()));
            }
        }
        return problems;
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

    /** The period is in wall time, so a clock that jumps in either direction causes a check. */
    void poll() {
        Instant now = clock.instant();
        if (now.isBefore(checked) || !now.isBefore(checked.plus(RENEWAL_PERIOD))) {
            checked = now;
            renewDue(config, now);
            renewable = checkRenewable();
            untidy = true;
        }
        untidy = untidy && deleteAbandonedFiles(now);
        Optional<String> before = rejection;
        rejection = reload();
        if (rejection.isPresent() && !rejection.equals(before)) {
            // The file may be from a clock that was ahead only between two polls.
            checked = Instant.MIN;
        }
    }

    /** No rotation would remove such a copy of a key. Returns whether to try again soon. */
    private boolean deleteAbandonedFiles(Instant now) {
        try {
            return DurableFile.deleteAbandoned(config.pkiDir(), now);
        } catch (IOException | DirectoryIteratorException e) {
            log.atWarn()
                    .addKeyValue("reason", e)
                    .log("cannot delete temporary files in the pki-dir");
            return false;
        }
    }

    private void run() {
        try {
            long polls = 0;
            do {
                poll();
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
