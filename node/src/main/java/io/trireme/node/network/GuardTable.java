package io.trireme.node.network;

import io.trireme.common.loop.BackgroundLoop;
import io.trireme.common.loop.Step;
import io.trireme.common.loop.Wakeup;
import io.trireme.node.linux.Commands;
import io.trireme.node.linux.KernelMonitor;
import io.trireme.node.linux.NftObject;
import io.trireme.node.linux.Nftables;
import io.trireme.node.linux.SyncedTable;
import io.trireme.node.linux.Transaction;
import io.trireme.node.task.Tasks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;

/**
 * An nftables table that needs no API server, and the thread that restores it. A marker file exists
 * while the table may, so that an agent without the table never has to run nft.
 */
final class GuardTable implements AutoCloseable {
    /** The name of a base chain that every plan has. */
    static final String CHAIN = "guard";

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(30);
    private static final Duration RETRY = Duration.ofSeconds(1);

    /** The desired content. One thread at a time calls it. */
    interface Plan {
        Set<NftObject> objects() throws IOException;
    }

    private final String name;
    private final SyncedTable table;
    private final Plan plan;
    private final ReentrantLock lock = new ReentrantLock();
    private final Wakeup wakeup = new Wakeup();
    private final Tasks tasks = new Tasks();

    /**
     * @param name family and name
     * @param baseSet a set that a rule of every plan uses
     */
    GuardTable(Commands commands, String name, String baseSet, Plan plan) {
        this.name = name;
        this.table = new SyncedTable(new Nftables(commands), name, baseSet);
        this.plan = plan;
    }

    /** Deletes the table of an earlier run. */
    static void delete(Commands commands, String name, Path marker)
            throws IOException, InterruptedException {
        if (Files.exists(marker)) {
            new Nftables(commands).apply(Transaction.deleteTable(name));
            Files.delete(marker);
        }
    }

    /** Returns at once. Failures are logged and retried. */
    void start(Path marker) {
        Step repair =
                () -> {
                    sync();
                    // After the rules, so that a full disk does not hold them up.
                    if (!Files.exists(marker)) {
                        Files.createFile(marker);
                    }
                    return CHECK_INTERVAL;
                };
        tasks.start(name, () -> BackgroundLoop.repeat(repair, RETRY, wakeup));
    }

    void watch(KernelMonitor kernel) {
        kernel.onChainEmpty(name, CHAIN, wakeup::signal);
    }

    /** Returns once the kernel has the present plan. Any thread may call it. */
    void sync() throws IOException, InterruptedException {
        lock.lockInterruptibly();
        try {
            table.check();
            table.apply(plan.objects());
        } finally {
            lock.unlock();
        }
    }

    /** Leaves the rules in the kernel. */
    @Override
    public void close() {
        tasks.close();
    }
}
