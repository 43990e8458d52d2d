package io.trireme.store.ratis;

import io.trireme.store.StoreException;
import io.trireme.store.core.Command;
import io.trireme.store.core.CommandOutcome;
import io.trireme.store.ratis.StartPlan.Cluster;
import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.files.DataFolder;
import io.trireme.store.ratis.files.Enrollment;
import io.trireme.store.ratis.files.MemberRecord;
import io.trireme.store.ratis.files.MemberRefusedException;
import io.trireme.store.ratis.files.RepairRecord;
import io.trireme.store.ratis.leader.LeaderSignal;
import io.trireme.store.ratis.membership.Admission;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Brings a member into its group and has the group remember with which data folder: first the
 * {@link Admission} of one with an empty folder, then its enrollment in the log. A member that
 * repairs itself runs {@link Rejoin} instead.
 */
final class MemberBootstrap implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MemberBootstrap.class);
    private static final long ROUND_MILLIS = 50;

    /** Without a signal of another leader, the log is tried again so often. */
    private static final long RETRY_MILLIS = 500;

    /** How long the end of a round is awaited when this is closed. */
    private static final Duration CLOSE_LIMIT = Duration.ofSeconds(5);

    /** An operator is told again what an empty member waits for. */
    private static final long TOLD_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final MemberStart start;
    private final StoreConfig config;
    private final Cluster cluster;
    private final RaftMember member;
    private final Function<Command, CommandOutcome> proposer;
    private final Consumer<Throwable> onFault;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread thread;

    /**
     * Starts its thread.
     *
     * @param onFault is called if the group rejects this member's data directory
     */
    MemberBootstrap(
            MemberStart start,
            Cluster cluster,
            RaftMember member,
            Function<Command, CommandOutcome> proposer,
            Consumer<Throwable> onFault) {
        this.start = start;
        this.config = start.config();
        this.cluster = cluster;
        this.member = member;
        this.proposer = proposer;
        this.onFault = onFault;
        this.thread =
                Thread.ofVirtual()
                        .name("store-" + config.self() + "-participation")
                        .unstarted(this::run);
        thread.start();
    }

    private void run() {
        try {
            DataFolder folder = start.folder();
            Optional<RepairRecord> repair =
                    folder.record()
                            .repair()
                            .filter(found -> found.stage() != RepairRecord.Stage.DONE);
            if (repair.isPresent()) {
                new Rejoin(config, folder, closed).run(repair.get(), this::isEnrolled);
            } else if (admitted()) {
                enroll();
            }
        } catch (InterruptedException e) {
            LOG.debug("member bootstrap was interrupted", e);
        } catch (IOException | RuntimeException | Error e) {
            if (closed.getCount() > 0) {
                onFault.accept(e);
            }
        }
    }

    /** Asks until it is known; false when this is closed. */
    private boolean admitted() throws InterruptedException, IOException {
        Optional<Admission> asked = member.admission();
        if (asked.isEmpty()) {
            return true;
        }
        long told = System.nanoTime();
        Admission admission = asked.get();
        MemberRecord record = start.folder().record();
        do {
            var plan = StartPlan.of(record, config, cluster, new StartPlan.Asked(admission.ask()));
            if (plan instanceof StartPlan.Refuse(var reason)) {
                throw reason;
            }
            if (plan instanceof StartPlan.Found || plan instanceof StartPlan.Join) {
                member.join();
                return true;
            }
            if (System.nanoTime() - told > TOLD_NANOS) {
                told = System.nanoTime();
                tell(admission);
            }
        } while (!closed.await(ROUND_MILLIS, TimeUnit.MILLISECONDS));
        return false;
    }

    private void tell(Admission admission) {
        if (admission.missesLeader()) {
            LOG.atWarn()
                    .addKeyValue("member", config.self())
                    .log(
                            "data directory is empty and the peers have data but no leader; waiting for a leader to determine whether this member lost its data");
        }
        admission
                .silent()
                .forEach((peer, why) ->
                        LOG.atWarn()
                                .addKeyValue("member", config.self())
                                .addKeyValue("peer", peer)
                                .addKeyValue("reason", why)
                                .log(
                                        cluster == Cluster.EXISTS
                                                ? "data directory is empty; mount its disk if that is missing; waiting for a peer with data"
                                                : "data directory is empty; waiting for a peer before bootstrapping"));
    }

    private void enroll() throws InterruptedException {
        LeaderSignal signal = member.channel().signal();
        while (closed.getCount() > 0) {
            long seen = signal.changes();
            // Also at later starts: the member may have been replaced while this one was stopped.
            if (isEnrolled()) {
                return;
            }
            signal.await(seen, TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS));
        }
    }

    /** Tries once; also true if there is nothing more to try. */
    private boolean isEnrolled() {
        Enrollment enrollment = start.enrollment();
        try {
            if (member.channel().leader().isEmpty()) {
                return false;
            }
            if (proposer.apply(enrollment.command(config.self()))
                    instanceof CommandOutcome.Enrolled(boolean accepted)) {
                if (accepted) {
                    start.folder().update(record -> record.enrolled(enrollment));
                } else {
                    onFault.accept(
                            new MemberRefusedException(
                                    "member %s has rejoined with another data directory since %s was last used; move this one away"
                                            .formatted(config.self(), config.dataFolder())));
                }
                return true;
            }
            return false;
        } catch (IOException | UncheckedIOException | StoreException e) {
            LOG.atDebug().setCause(e).log("member is not enrolled yet; retrying");
            return false;
        }
    }

    @Override
    public void close() {
        closed.countDown();
        if (Thread.currentThread().equals(thread)) {
            return;
        }
        try {
            thread.join(CLOSE_LIMIT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
