package io.trireme.protection.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.trireme.apiserver.metrics.PrometheusText;
import io.trireme.common.io.Durable;
import io.trireme.config.ArchiveUrl;
import io.trireme.config.BackupSettings;
import io.trireme.config.ServerConfig;
import io.trireme.config.feature.Feature;
import io.trireme.config.report.Problem;
import io.trireme.config.report.ServerReports;
import io.trireme.protection.backup.Disks.Volume;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.ratis.files.DamagedData;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;

/** A server's backup schedule and its metrics. The schedule continues across restarts. */
public final class ScheduledBackups implements Feature {
    private static final Logger log = LoggerFactory.getLogger(ScheduledBackups.class);

    /** The pause after a restart and after a failure, unless the interval is shorter. */
    private static final Duration PAUSE = Duration.ofMinutes(5);

    /** The first backup may meet an election. Its retries begin with this pause, and double it. */
    private static final Duration FIRST_RETRY = Duration.ofSeconds(2);

    private static final Duration CLOSE_LIMIT = Duration.ofSeconds(5);

    private final ServerConfig config;
    private final Duration interval;
    private final BackupTask task;
    private final BackupDirectory directory;
    private final InstantSource clock;
    private final AtomicLong failures = new AtomicLong();
    private final ReentrantLock taking = new ReentrantLock();
    private final CountDownLatch ready = new CountDownLatch(1);

    /** A platform thread, since a backup computes for seconds without blocking. */
    private final Thread thread = Thread.ofPlatform().daemon().name("backups").unstarted(this::run);

    private volatile Instant lastSuccess = Instant.EPOCH;
    private volatile int retention;
    private volatile boolean sealed;
    private volatile boolean failing;
    private volatile boolean apart;
    private volatile boolean archiveApart;
    private volatile Optional<ArchiveUrl> offSite;
    private volatile boolean closed;

    ScheduledBackups(ServerConfig config, BackupTask task, InstantSource clock) {
        this.config = config;
        this.interval = interval(config.backups());
        this.retention = config.backups().retention();
        this.offSite = config.backups().archive().offSite();
        this.task = task;
        this.directory = new BackupDirectory(config);
        this.clock = clock;
    }

    /** Sets the number of backups to keep, from the next backup on. */
    public void retain(int count) {
        retention = count;
    }

    public static ScheduledBackups start(ServerConfig config, Store store, InstantSource clock) {
        var task = new BackupTask(config, store, FullCopies.FreeSpace.REAL);
        var backups = new ScheduledBackups(config, task, clock);
        if (backups.interval.isPositive()) {
            backups.thread.start();
        }
        return backups;
    }

    private static Duration interval(BackupSettings settings) {
        Path directory = settings.directory();
        if (settings.interval().isPositive() && !settings.hasDirectory()) {
            log.atWarn()
                    .addKeyValue("directory", directory)
                    .log(
                            "scheduled backups are off: the default directory is not writable; set backup-dir");
            return Duration.ZERO;
        }
        return settings.interval();
    }

    private void run() {
        try {
            Duration pause = resume();
            if (pause.isZero()) {
                pause = takeFirst();
            }
            while (!closed) {
                Thread.sleep(pause);
                pause = backUp();
            }
        } catch (InterruptedException _) {
            // Closed.
        }
    }

    /** Reports that the server is ready, so that a quorum can confirm its first backup. */
    public void serverIsReady() {
        ready.countDown();
    }

    private Duration takeFirst() throws InterruptedException {
        ready.await();
        Duration pause = backUp();
        Duration retry = FIRST_RETRY;
        while (failing && !closed && retry.compareTo(pause) < 0) {
            Thread.sleep(retry);
            retry = retry.multipliedBy(2);
            pause = backUp();
        }
        return pause;
    }

    /**
     * Finds the last backup of an earlier run; returns the time until the next one. That is zero
     * only if there is no backup, so a server that keeps restarting displaces none.
     */
    Duration resume() {
        try {
            var earlier = directory.own();
            if (earlier.isEmpty()) {
                return Duration.ZERO;
            }
            locateCopies();
            for (var backup : earlier) {
                if (!backup.time().isAfter(clock.instant())) {
                    sealed = Files.exists(RestorePoint.secretsFile(backup.file()));
                    lastSuccess = backup.time();
                }
            }
        } catch (IOException | UncheckedIOException e) {
            log.atWarn().addKeyValue("reason", e).log("cannot list earlier backups");
        }
        return Collections.max(
                List.of(
                        shortPause(),
                        Duration.between(clock.instant(), lastSuccess.plus(interval))));
    }

    /** Takes a backup; returns the time until the next one. */
    Duration backUp() {
        try {
            var _ = takeNow();
            return interval;
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            failing = true;
            fail("backup failed", e);
            return shortPause();
        }
    }

    /** Takes a backup as the schedule does, also if that is off. Returns its file. */
    public Path takeNow() throws IOException {
        taking.lock();
        try {
            return take(clock.instant());
        } finally {
            taking.unlock();
        }
    }

    /**
     * Replaces this server's backups with a new one, once for each purge. It deletes none before
     * the new one is verified.
     *
     * @return the old copies of the store that stay, since each may be the last of its history
     */
    public List<Path> purge(Revision purge) throws IOException {
        taking.lock();
        try {
            Path mark = directory.purgeMark();
            if (Files.notExists(mark)
                    || !Files.readString(mark, ISO_8859_1).equals(purge.value() + "\n")) {
                replaceAll();
                Durable.write(mark, purge.value() + "\n");
            }
            try (var inStore = Files.list(config.dataDir())) {
                return Stream.concat(
                                directory.former().stream(),
                                inStore.filter(DamagedData::isCopy).sorted())
                        .toList();
            }
        } finally {
            taking.unlock();
        }
    }

    private void replaceAll() throws IOException {
        if (directory.own().isEmpty()) {
            return;
        }
        // Names have whole seconds.
        Instant now = clock.instant();
        directory.retain(1, take(Files.exists(directory.file(now)) ? now.plusSeconds(1) : now));
        if (directory.own().size() > 1) {
            throw new IOException(
                    "the new backup has no sealed secrets, so an old one was not purged");
        }
    }

    private Path take(Instant now) throws IOException {
        Path file = task.run(now);
        sealed = seal(file);
        locateCopies();
        lastSuccess = now;
        failing = false;
        log.atInfo().addKeyValue("file", file).log("backup written and verified");
        try {
            directory.retain(retention, file);
        } catch (IOException | UncheckedIOException e) {
            fail("cannot delete old backups", e);
        }
        return file;
    }

    /** Follows a change of {@code archive-url}. */
    public void useOffSite(Optional<ArchiveUrl> url) {
        offSite = url;
        locateCopies();
    }

    /** The present {@code archive-url}. */
    public Optional<ArchiveUrl> findOffSite() {
        return offSite;
    }

    /** Runs with a backup, since the status must not wait for a file server. */
    private void locateCopies() {
        apart = isApart(config.backups().directory());
        archiveApart =
                findOffSite()
                        .filter(url ->
                                !(url instanceof ArchiveUrl.Directory(Path path)) || isApart(path))
                        .isPresent();
    }

    private boolean isApart(Path copy) {
        try {
            return Disks.SYSTEM.areApart(Volume.of(copy), Volume.of(config.dataDir()));
        } catch (IOException e) {
            log.atInfo()
                    .addKeyValue("directory", copy)
                    .addKeyValue("reason", e)
                    .log("cannot tell whether a copy is on another disk than the store");
            return false;
        }
    }

    private boolean seal(Path backup) {
        try {
            RestorePoint.seal(config, backup);
            return true;
        } catch (IOException | RuntimeException e) {
            log.atWarn()
                    .addKeyValue("file", backup)
                    .addKeyValue("reason", e)
                    .log("backup has no sealed secrets; keep a copy of pki-dir for a restore");
            return false;
        }
    }

    private void fail(String message, Throwable cause) {
        if (!closed) {
            failures.incrementAndGet();
            log.atWarn()
                    .addKeyValue("directory", config.backups().directory())
                    .addKeyValue("reason", cause)
                    .log(message);
        }
    }

    public boolean isScheduled() {
        return interval.isPositive();
    }

    /** The time of the last verified backup. */
    public Optional<Instant> findLast() {
        return Optional.of(lastSuccess).filter(time -> time.isAfter(Instant.EPOCH));
    }

    /** Whether the last attempt failed. */
    public boolean isFailing() {
        return failing;
    }

    @Override
    public void addToReport(ObjectNode report) {
        report.withObjectProperty("backups")
                .put("scheduled", isScheduled())
                .put("failing", failing)
                .put("last", findLast().map(Instant::toString).orElse(null))
                .withObjectProperty("copies")
                .put("apart", apart)
                .put("archiveApart", archiveApart);
    }

    @Override
    public List<Problem> problems(ServerReports servers) {
        return problemsOf(servers);
    }

    /** The problems with the backups of all servers. Pure. */
    public static List<Problem> problemsOf(ServerReports servers) {
        var problems = new ArrayList<Problem>();
        for (var failed : servers.read("/backups/failing", Boolean.class).entrySet()) {
            if (failed.getValue()) {
                String message = "the last backup of " + failed.getKey() + " failed";
                problems.add(
                        Problem.error("backup-failed", message, Problem.SERVER_LOG)
                                .on(failed.getKey()));
            }
        }
        var scheduled = servers.read("/backups/scheduled", Boolean.class);
        if (!scheduled.isEmpty() && !scheduled.containsValue(true)) {
            problems.add(
                    Problem.warning(
                            "backups-off",
                            "no server takes scheduled backups, which need an interval and a writable backup-dir",
                            "trireme config set backup-interval=6h"));
        }
        return problems;
    }

    private Duration shortPause() {
        return Collections.min(List.of(PAUSE, interval));
    }

    @Override
    public void print(PrometheusText text) {
        print(
                text,
                "interval_seconds",
                "The interval of scheduled backups; 0 if they are off.",
                interval.toSeconds());
        print(
                text,
                "last_success_timestamp_seconds",
                "The time of the last verified backup; 0 if there is none.",
                lastSuccess.getEpochSecond());
        print(
                text,
                "secrets_sealed",
                "Whether the last backup has sealed secrets beside it.",
                sealed ? 1 : 0);
        print(text, "failures_total", "Scheduled backups that failed.", failures.get());
    }

    private static void print(PrometheusText text, String suffix, String help, long value) {
        String name = "trireme_backup_" + suffix;
        text.head(name, help, name.endsWith("_total") ? "counter" : "gauge");
        text.sample(name, List.of(), List.of(), (double) value);
    }

    @Override
    public void close() {
        closed = true;
        thread.interrupt();
        try {
            if (thread.isAlive()) {
                thread.join(CLOSE_LIMIT);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
