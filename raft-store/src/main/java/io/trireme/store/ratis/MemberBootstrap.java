package io.trireme.store.ratis;

import io.trireme.store.StoreException;
import io.trireme.store.core.Command;
import io.trireme.store.core.CommandOutcome;
import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.files.DataFolder;
import io.trireme.store.ratis.files.Enrollment;
import io.trireme.store.ratis.files.MemberRefusedException;
import io.trireme.store.ratis.files.RepairRecord;
import io.trireme.store.ratis.files.StoreMissingException;
import io.trireme.store.ratis.leader.LeaderSignal;
import io.trireme.store.ratis.membership.Admission;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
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

    /**
     * A member that must not found its cluster waits so many rounds for a peer with data. Meanwhile
     * the other empty members see it, so they stop too.
     */
    private static final int EMPTY_ROUNDS_MAX = 100;

    /** The embedding program's knowledge of the cluster, from outside the data directory. */
    enum Cluster {
        MAY_BE_NEW,
        EXISTS
    }

    private final StoreConfig config;
    private final Cluster cluster;
    private final RaftMember member;
    private final Function<Command, CommandOutcome> proposer;
    private final Consumer<Throwable> onFault;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread thread;

    private MemberBootstrap(
            StoreConfig config,
            Cluster cluster,
            RaftMember member,
            Function<Command, CommandOutcome> proposer,
            Consumer<Throwable> onFault) {
        this.config = config;
        this.cluster = cluster;
        this.member = member;
        this.proposer = proposer;
        this.onFault = onFault;
        this.thread =
                Thread.ofVirtual()
                        .name("store-" + config.self() + "-participation")
                        .unstarted(this::run);
    }

    /**
     * @param onFault is told if the group does not count on this member's folder
     */
    static MemberBootstrap start(
            StoreConfig config,
            Cluster cluster,
            RaftMember member,
            Function<Command, CommandOutcome> proposer,
            Consumer<Throwable> onFault) {
        var participation = new MemberBootstrap(config, cluster, member, proposer, onFault);
        participation.thread.start();
        return participation;
    }

    private void run() {
        try {
            DataFolder folder = DataFolder.existing(config.dataFolder());
            Optional<RepairRecord> repair =
                    RepairRecord.find(folder)
                            .filter(found -> found.stage() != RepairRecord.Stage.DONE);
            if (repair.isPresent()) {
                new Rejoin(config, folder, closed)
                        .run(repair.get(), () -> isEnrolled(member.enrollment()));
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

    /** Asks until it is known; false when this is closed or the member was refused. */
    private boolean admitted() throws InterruptedException, IOException {
        Optional<Admission> asked = member.admission();
        if (asked.isEmpty()) {
            return true;
        }
        long told = System.nanoTime();
        Admission admission = asked.get();
        int emptyRounds = 0;
        do {
            Admission.Answer answer = admission.ask();
            if (admission.seesData()) {
                emptyRounds = 0;
            } else if (emptyRounds > 0 || answer == Admission.Answer.FOUNDS) {
                emptyRounds++;
            }
            if (emptyRounds > EMPTY_ROUNDS_MAX) {
                throw new StoreMissingException(config);
            }
            switch (answer) {
                case FOUNDS -> {
                    if (cluster == Cluster.MAY_BE_NEW) {
                        member.join();
                        return true;
                    }
                }
                case ADMITTED -> {
                    member.join();
                    return true;
                }
                case LOST -> {
                    onFault.accept(refused("its data is lost: it was a member before", true));
                    return false;
                }
                case REMOVED -> {
                    onFault.accept(refused("the cluster is running without it", false));
                    return false;
                }
                case UNKNOWN -> {
                    if (System.nanoTime() - told > TOLD_NANOS) {
                        told = System.nanoTime();
                        tell(admission);
                    }
                }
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

    private MemberRefusedException refused(String why, boolean dataLost) {
        return new MemberRefusedException(
                "member %s has an empty data directory (%s), and %s; remove it from the cluster if it is still a member, start it with join: true, and add it again"
                        .formatted(config.self(), config.dataFolder(), why),
                dataLost);
    }

    private void enroll() throws InterruptedException {
        LeaderSignal signal = member.channel().signal();
        while (closed.getCount() > 0) {
            long seen = signal.changes();
            // Also at later starts: the member may have been replaced while this one was stopped.
            if (isEnrolled(member.enrollment())) {
                return;
            }
            signal.await(seen, TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS));
        }
    }

    /** Tries once; also true if there is nothing more to try. */
    private boolean isEnrolled(Enrollment enrollment) {
        try {
            if (member.channel().leader().isEmpty()) {
                return false;
            }
            if (proposer.apply(enrollment.command(config.self()))
                    instanceof CommandOutcome.Enrolled(boolean accepted)) {
                if (accepted) {
                    member.enrolled();
                } else {
                    onFault.accept(
                            new MemberRefusedException(
                                    "member %s has rejoined with another data directory since %s was last used; move this one away"
                                            .formatted(config.self(), config.dataFolder())));
                }
                return true;
            }
            return false;
        } catch (IOException | StoreException e) {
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
