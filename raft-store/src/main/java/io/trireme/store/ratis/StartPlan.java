package io.trireme.store.ratis;

import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.files.DataFolderException;
import io.trireme.store.ratis.files.MemberRecord;
import io.trireme.store.ratis.files.MemberRecord.Mark;
import io.trireme.store.ratis.files.MemberRefusedException;
import io.trireme.store.ratis.files.RepairRecord;
import io.trireme.store.ratis.files.StoreMissingException;
import io.trireme.store.ratis.membership.Admission;

import java.util.Optional;

/**
 * The decision whether a member founds its group, joins it, runs, repairs itself or refuses. It is
 * a pure function of the member's record and of what its start has found out so far.
 *
 * <pre>
 * state of the record                  leaves it by                       for
 * NEW        no log was begun          Found or Join                      STARTED
 *                                      Repair: the group knows another    REPAIRING
 *                                        directory of this member
 * STARTED    a log was begun           the group commits its enrollment   ENROLLED
 * ENROLLED   the group knows it        a hash unlike the majority's       DIFFERS
 *                                      its removal by the others          REMOVED
 *                                      a leader with another history      RETIRED
 *                                      Repair: damage, or a rollback      REPAIRING
 * DIFFERS    refuses, or repairs       Repair                             REPAIRING
 * REPAIRING  see RepairRecord.Stage    the data is set aside              NEW, and joins
 *                                      Run: self-repair was turned off    its former state
 *                                        before any data was moved
 * REMOVED    refuses for ever
 * RETIRED    refuses for ever; only a recovery reads its data
 * </pre>
 *
 * A STARTED member can leave its state as an ENROLLED one does. Without self-repair, each Repair is
 * a Refuse.
 */
sealed interface StartPlan {
    /** The start must verify the state, the checkpoint, the vote and the log. */
    record CheckFiles() implements StartPlan {}

    /** The start must ask the running members whether they know better than the files. */
    record CompareWithPeers() implements StartPlan {}

    /** The member listens, but is in no group until its peers say that it is new. */
    record AwaitAdmission() implements StartPlan {}

    record Found() implements StartPlan {}

    /** The member begins with an empty log, in a group that others have founded. */
    record Join() implements StartPlan {}

    record Run() implements StartPlan {}

    /**
     * @param comparesHistory whether the data may be the last of its history, which the peers must
     *     then share
     */
    record Repair(DataFolderException fault, boolean comparesHistory) implements StartPlan {}

    record Refuse(RuntimeException reason) implements StartPlan {}

    /** The embedding program's knowledge of the cluster, from outside the data directory. */
    enum Cluster {
        MAY_BE_NEW,
        EXISTS
    }

    /** The latest finding of a start. Each plan that is not final asks for the next. */
    sealed interface Finding {}

    record Nothing() implements Finding {}

    /** The files are damaged, or the peers know that they are outdated. */
    record Fault(DataFolderException fault) implements Finding {}

    /**
     * @param compared whether the peers were asked too, or there are none
     */
    record Whole(boolean hasLog, boolean compared) implements Finding {}

    /** One round of questions by a member that awaits its admission. */
    record Asked(Admission.Answer answer) implements Finding {}

    static StartPlan of(MemberRecord record, StoreConfig config, Cluster cluster, Finding finding) {
        return switch (finding) {
            case Nothing _ -> byRecord(record, config);
            case Fault(var fault) ->
                    config.repairsItself() ? new Repair(fault, true) : new Refuse(fault);
            // A directory that an operator has just restored or added has no history to compare.
            case Whole(boolean hasLog, boolean compared)
                    when config.repairsItself() && !compared && (!hasLog || record.isEnrolled()) ->
                    new CompareWithPeers();
            case Whole(boolean hasLog, _) -> hasLog ? new Run() : withoutLog(config, cluster);
            case Asked(var answer) -> byAdmission(answer, config, cluster);
        };
    }

    private static StartPlan byRecord(MemberRecord record, StoreConfig config) {
        Optional<String> retired = record.find(Mark.RETIRED);
        if (retired.isPresent()) {
            return new Refuse(new DataFolderException(retired.get()));
        }
        Optional<DataFolderException> unusable = record.findUnusable();
        if (unusable.isPresent()
                && (record.find(Mark.REMOVED).isPresent() || !config.repairsItself())) {
            return new Refuse(unusable.get());
        }
        Optional<RepairRecord> repair = record.interruptedRepair();
        String interrupted = "the self-repair of " + record.directory() + " was interrupted";
        if (repair.isPresent() && config.repairsItself()) {
            return new Repair(new DataFolderException(interrupted), false);
        }
        if (repair.isPresent() && repair.get().stage() != RepairRecord.Stage.REMOVING) {
            return new Refuse(
                    new DataFolderException(
                            interrupted
                                    + "; start with self-repair: true and without join, or move the directory away and replace this member"));
        }
        return unusable.isPresent() ? new Repair(unusable.get(), false) : new CheckFiles();
    }

    private static StartPlan withoutLog(StoreConfig config, Cluster cluster) {
        if (config.joins()) {
            return new Join();
        }
        if (config.peers().size() > 1) {
            return new AwaitAdmission();
        }
        return cluster == Cluster.EXISTS
                ? new Refuse(new StoreMissingException(config))
                : new Found();
    }

    private static StartPlan byAdmission(
            Admission.Answer answer, StoreConfig config, Cluster cluster) {
        return switch (answer) {
            case UNKNOWN -> new AwaitAdmission();
            case ADMITTED -> new Join();
            case FOUNDS -> cluster == Cluster.EXISTS ? new AwaitAdmission() : new Found();
            case STAYS_EMPTY -> new Refuse(new StoreMissingException(config));
            case LOST -> refuseEmpty(config, "its data is lost: it was a member before", true);
            case REMOVED -> refuseEmpty(config, "the cluster is running without it", false);
        };
    }

    private static Refuse refuseEmpty(StoreConfig config, String why, boolean dataLost) {
        return new Refuse(
                new MemberRefusedException(
                        "member %s has an empty data directory (%s), and %s; remove it from the cluster if it is still a member, start it with join: true, and add it again"
                                .formatted(config.self(), config.dataFolder(), why),
                        dataLost));
    }
}
