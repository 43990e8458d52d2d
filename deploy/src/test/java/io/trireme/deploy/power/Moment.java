package io.trireme.deploy.power;

import io.trireme.chaos.disk.DiskOperation;
import io.trireme.chaos.disk.DiskOperation.Kind;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/** The work during which the power fails: its first disk operation, and about how many follow. */
enum Moment {
    FIRST_START(Kind.CREATE, ".*", 70),
    WRITE(Kind.SYNC, ".*/log_inprogress_.*", 3),
    LOG_ROLL(Kind.RENAME, ".*/log_\\d+-\\d+", 16),
    CHECKPOINT(Kind.CREATE, ".*/checkpoint.new.*", 45),
    SNAPSHOT_INSTALL(Kind.RENAME, ".*/tmp/.*/OPTIONS.*", 70),
    TRUNCATION(Kind.RENAME, ".*/raft-meta", 16),
    PURGE(Kind.DELETE, ".*/log_.*", 5),
    RESTART(Kind.CREATE, ".*", 50),
    MEMBER_CHANGE(Kind.CREATE, ".*/raft-meta.conf.tmp", 10),
    ERASURE(Kind.CREATE, ".*/state/.*sst", 70);

    /** Appends go on all the time, so this many of their operations count as one. */
    private static final int APPEND_STEPS = 8;

    private final Kind kind;
    private final String path;
    private final int operations;

    Moment(Kind kind, String path, int operations) {
        this.kind = kind;
        this.path = path;
        this.operations = operations;
    }

    /** Matches a random one of the operations. */
    Predicate<DiskOperation> trigger(RandomGenerator random) {
        var begun = new AtomicBoolean();
        var left = new AtomicInteger(random.nextInt(operations * APPEND_STEPS));
        return operation -> {
            if (operation.is(kind, path)) {
                begun.set(true);
            }
            boolean append = operation.path().matches(".*/(log_inprogress_.*|flush-index)");
            return begun.get()
                    && left.addAndGet(append ? -1 : -APPEND_STEPS) < 0
                    && (this != WRITE || operation.is(kind, path));
        };
    }
}
