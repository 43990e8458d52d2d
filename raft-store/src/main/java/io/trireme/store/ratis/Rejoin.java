package io.trireme.store.ratis;

import io.trireme.common.io.Durable;
import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.files.DamagedData;
import io.trireme.store.ratis.files.DataFolder;
import io.trireme.store.ratis.files.MemberRefusedException;
import io.trireme.store.ratis.files.RepairRecord;
import io.trireme.store.ratis.files.RepairRecord.Stage;
import io.trireme.store.ratis.membership.RemoteGroup;
import io.trireme.store.ratis.membership.RepairSteps;
import io.trireme.store.ratis.membership.RepairSteps.Abandoned;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The part of a self-repair that follows the member's start: it becomes a learner, enrolls its new
 * directory, and is promoted. It runs on the thread of {@link MemberBootstrap} and has no time
 * limit, because the state may be large.
 */
record Rejoin(StoreConfig config, DataFolder folder, CountDownLatch closed) {
    private static final Logger LOG = LoggerFactory.getLogger(Rejoin.class);
    private static final long PAUSE_MILLIS = 200;
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(30);

    private interface Step {
        /** Returns the reason to try again, if any. */
        Optional<String> attempt() throws IOException, InterruptedException, Abandoned;
    }

    /**
     * Returns when the repair is done or the member closes.
     *
     * @param enroll tries once to enroll the directory, and returns whether it did
     * @throws MemberRefusedException if an operator may have removed the member meanwhile
     */
    void run(RepairRecord repair, BooleanSupplier enroll) throws IOException, InterruptedException {
        try (var group = new RemoteGroup(config, repair.peers())) {
            var steps = new RepairSteps(config, folder, group);
            Supplier<Optional<String>> enrolling =
                    () ->
                            enroll.getAsBoolean()
                                    ? Optional.empty()
                                    : Optional.of("the learner is not enrolled yet");
            Step add = () -> steps.add(repair).or(enrolling);
            if (repair.stage() == Stage.JOINING && !complete(add)) {
                return;
            }
            // Ratis renames its configuration file into place without syncing the directory.
            Durable.sync(folder.log(config.clusterId()).resolve("current"));
            repair.enter(Stage.PROMOTING, folder);
            if (complete(() -> steps.promote(repair))) {
                finish(repair);
            }
        } catch (Abandoned e) {
            throw (MemberRefusedException)
                    new MemberRefusedException(
                                    "the self-repair of member %s stopped: %s%s"
                                            .formatted(
                                                    config.self(),
                                                    e.getMessage(),
                                                    MemberStart.REMEDY))
                            .initCause(e);
        }
    }

    private void finish(RepairRecord repair) throws IOException {
        var damaged = new DamagedData(folder, repair);
        repair.enter(Stage.DONE, folder);
        LOG.atWarn()
                .addKeyValue("member", config.self())
                .addKeyValue("directory", damaged.directory())
                .log("self-repair finished; check the disk, then delete the old data");
    }

    /** Repeats a step until it is done; false if the member closes first. */
    private boolean complete(Step step) throws IOException, InterruptedException, Abandoned {
        long reported = System.nanoTime();
        do {
            Optional<String> obstacle = step.attempt();
            if (obstacle.isEmpty()) {
                return closed.getCount() > 0;
            }
            if (System.nanoTime() - reported > REPORT_NANOS) {
                reported = System.nanoTime();
                LOG.atWarn()
                        .addKeyValue("member", config.self())
                        .addKeyValue("reason", obstacle.get())
                        .log("self-repair is waiting");
            }
        } while (!closed.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS));
        return false;
    }
}
