package io.trireme.store.core;

import io.trireme.store.Alarm;
import io.trireme.store.Revision;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The space quota. When usage nears it, most history is compacted. When usage reaches it, all
 * history is compacted, and an alarm rejects writes that need space until space is free.
 *
 * @param bytes the quota, in bytes as {@link StateSpace} counts them
 */
public record SpaceQuota(long bytes) {
    /** The smallest quota. A log entry must be small compared with it. */
    public static final long BYTES_MIN = 1 << 20;

    /** etcd's default. */
    public static final SpaceQuota DEFAULT = new SpaceQuota(2L << 30);

    /** The fewest revisions that one compaction keeps while there is free space. */
    static final long REVISIONS_KEPT = 1_000;

    public SpaceQuota {
        if (bytes < BYTES_MIN) {
            throw new IllegalArgumentException(
                    "a quota of %d bytes; it must be at least %d".formatted(bytes, BYTES_MIN));
        }
    }

    /**
     * A member's usage and alarms.
     *
     * @param deleted how far it has deleted compacted history
     * @param alarms the raised alarms, by member
     */
    public record Holding(
            StateHead head, StateSpace space, CompactionProgress deleted, List<Alarm> alarms) {
        public static Holding read(RowView rows) {
            StateHead head = StateHead.read(rows);
            return new Holding(
                    head,
                    StateSpace.read(rows),
                    CompactionProgress.read(rows),
                    // Most of the time there are none, and nothing has to be read for it.
                    head.alarms() == 0 ? List.of() : AlarmRows.all(rows));
        }
    }

    /** The usage at which history is compacted: three quarters of the quota. */
    private boolean isNear(StateSpace space) {
        return space.inUseBytes() >= bytes / 4 * 3;
    }

    private boolean isReached(StateSpace space) {
        return space.inUseBytes() >= bytes;
    }

    /** Well below the quota, so that a cleared alarm is not raised again at once. */
    private boolean isClear(StateSpace space) {
        return space.inUseBytes() < bytes / 10 * 9;
    }

    /** Whether history is worth compacting early: it takes at least a sixteenth of the quota. */
    private boolean hasMuchHistory(StateSpace space) {
        return space.historyBytes() >= bytes / 16;
    }

    /** Whether the quota caused the alarm; a manual alarm is unrelated to space. */
    private static boolean isOwn(Alarm alarm) {
        return alarm.kind() == Alarm.Kind.NO_SPACE;
    }

    /** The commands with which the leader raises or clears alarms; there may be several. */
    public List<Command> planAlarms(Holding holding, String self) {
        List<Command> commands = new ArrayList<>();
        if (holding.alarms().isEmpty() && isReached(holding.space())) {
            commands.add(new Command.RaiseAlarm(self));
        }
        if (isClear(holding.space())) {
            // Those of former leaders too: there is one space, and who leads speaks for it.
            holding.alarms().stream()
                    .filter(SpaceQuota::isOwn)
                    .forEach(alarm -> commands.add(new Command.DisarmAlarm(alarm.member())));
        }
        return commands;
    }

    /**
     * The commands of one entry that apply a write in spite of the quota's alarms: disarm, write,
     * raise again. An alarm that the leader is about to clear is not raised again, since that could
     * undo the clearing. An operator's alarm stays in force.
     */
    public List<Command> planOverQuota(Holding holding, Command write) {
        if (!holding.alarms().stream().allMatch(SpaceQuota::isOwn)) {
            return List.of(write);
        }
        List<Command> commands = new ArrayList<>();
        holding.alarms().forEach(alarm -> commands.add(new Command.DisarmAlarm(alarm.member())));
        commands.add(write);
        if (!isClear(holding.space())) {
            holding.alarms().forEach(alarm -> commands.add(new Command.RaiseAlarm(alarm.member())));
        }
        return commands;
    }

    /**
     * The revision to compact to for space; empty while an earlier compaction is still being
     * deleted.
     */
    public Optional<Revision> planFloor(Holding holding) {
        StateHead head = holding.head();
        boolean full =
                isReached(holding.space()) || holding.alarms().stream().anyMatch(SpaceQuota::isOwn);
        boolean wanted = full || (isNear(holding.space()) && hasMuchHistory(holding.space()));
        if (!wanted || head.floor().isAfter(holding.deleted().upTo())) {
            return Optional.empty();
        }
        long kept = full ? 0 : REVISIONS_KEPT;
        return Optional.of(head.revision().value() - kept)
                .filter(floor -> floor > head.floor().value())
                .map(Revision::new);
    }
}
