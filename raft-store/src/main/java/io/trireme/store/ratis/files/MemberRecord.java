package io.trireme.store.ratis.files;

import io.trireme.store.ClusterVersion;

import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The owner of a data directory, and what has happened to it. {@code StartPlan} lists the states
 * that follow from it, and {@link MemberFile} stores it.
 *
 * @param directory where it is stored, for messages
 * @param version the highest cluster version that the member has seen committed
 */
public record MemberRecord(
        Path directory,
        ClusterVersion version,
        String clusterId,
        String member,
        SortedMap<Mark, String> marks) {
    private static final String FOUNDED =
            "this member founded its cluster with a build of version " + ClusterVersion.CURRENT;

    /** The facts of a record, each with a text. Their names are stored. */
    public enum Mark {
        /** An {@link Enrollment}. */
        ENROLLMENT,
        /** The cluster has committed an enrollment of this directory. */
        ENROLLED,
        /** The member began without data and did not join, so it may have founded its cluster. */
        FOUNDER,
        /** A {@link RepairRecord}. */
        REPAIR,
        /**
         * The ids of the clusters that a recovery from a lost quorum has replaced on this server.
         * The recovery found no leader of them, which a restore does not prove.
         */
        RECOVERED,
        /** Why the member must never run again, though its data is intact. */
        RETIRED,
        /** How its state differs from the majority's. */
        DIFFERS,
        /** That the others have removed it. */
        REMOVED;

        String key() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public MemberRecord {
        marks = Collections.unmodifiableSortedMap(new TreeMap<>(marks));
    }

    public Optional<String> find(Mark mark) {
        return Optional.ofNullable(marks.get(mark));
    }

    public MemberRecord with(Mark mark, String text) {
        var changed = new TreeMap<>(marks);
        changed.put(mark, text.strip());
        return new MemberRecord(directory, version, clusterId, member, changed);
    }

    public MemberRecord without(Mark... removed) {
        var changed = new TreeMap<>(marks);
        changed.keySet().removeAll(List.of(removed));
        return new MemberRecord(directory, version, clusterId, member, changed);
    }

    public Optional<Enrollment> enrollment() {
        return find(Mark.ENROLLMENT).map(text -> Enrollment.parse(text, directory));
    }

    public MemberRecord with(Enrollment enrollment) {
        return with(Mark.ENROLLMENT, enrollment.text());
    }

    public boolean isEnrolled() {
        return marks.containsKey(Mark.ENROLLED);
    }

    /** From now on the directory replaces no other, even one that has replaced it meanwhile. */
    public MemberRecord enrolled(Enrollment enrollment) {
        return with(new Enrollment(enrollment.folder(), false, true))
                .with(Mark.ENROLLED, "the cluster has recorded this data directory");
    }

    /** Whether the member founded its cluster, and has had no upgrade to a newer version since. */
    public boolean isFounder() {
        return FOUNDED.equals(marks.get(Mark.FOUNDER));
    }

    public MemberRecord asFounder() {
        return with(Mark.FOUNDER, FOUNDED);
    }

    public Optional<RepairRecord> repair() {
        return find(Mark.REPAIR).map(text -> RepairRecord.parse(text, directory));
    }

    /** A repair that must be resumed before the member can start. */
    public Optional<RepairRecord> interruptedRepair() {
        return repair().filter(
                        repair -> repair.stage().compareTo(RepairRecord.Stage.PROMOTING) < 0);
    }

    public List<String> replacedClusterIds() {
        return marks.getOrDefault(Mark.RECOVERED, "").lines().toList();
    }

    public MemberRecord replacing(List<String> clusterIds) {
        return with(Mark.RECOVERED, String.join("\n", clusterIds));
    }

    /** The record once a repair has taken the member's data away. */
    MemberRecord emptied() {
        return without(Mark.ENROLLMENT, Mark.ENROLLED, Mark.FOUNDER, Mark.DIFFERS);
    }

    /** The refusal of a state that differs from the majority's, or of a removed member's. */
    public Optional<DataFolderException> findUnusable() {
        return find(Mark.DIFFERS)
                .or(() -> find(Mark.REMOVED))
                .map(why ->
                        new DataFolderException(
                                "data directory %s cannot be used: %s; move it away, remove the member if it is still listed, and add it again with an empty directory"
                                        .formatted(directory, why)));
    }
}
