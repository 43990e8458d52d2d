package io.trireme.chaos.disk;

import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** A disk's power from one mount until its cut. Any thread may cut it. */
final class PowerSupply {
    private final CompletableFuture<Void> cut = new CompletableFuture<>();
    private volatile Predicate<DiskOperation> trigger = _ -> false;
    private volatile Predicate<String> ignoredSyncs = _ -> false;

    void cut() {
        cut.complete(null);
    }

    CompletableFuture<Void> cutBefore(Predicate<DiskOperation> operation) {
        trigger = operation;
        return cut.copy();
    }

    void ignoreSyncs(Predicate<String> paths) {
        ignoredSyncs = paths;
    }

    boolean ignoresSync(String path) {
        return ignoredSyncs.test(path);
    }

    /**
     * @throws Errno if the power is off, or this operation triggers the cut
     */
    void require(DiskOperation.Kind kind, String path) {
        if (cut.isDone() || trigger.test(new DiskOperation(kind, path))) {
            cut();
            throw new Errno(Errno.EIO);
        }
    }
}
