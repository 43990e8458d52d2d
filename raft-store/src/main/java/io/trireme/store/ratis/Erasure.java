package io.trireme.store.ratis;

import io.trireme.common.io.Durable;
import io.trireme.store.StoreException;
import io.trireme.store.ratis.files.DataDisk;
import io.trireme.store.ratis.files.DataFolder;
import io.trireme.store.ratis.log.StoreLog;
import io.trireme.store.ratis.log.TornTails;
import io.trireme.store.ratis.rows.RocksRows;
import io.trireme.store.ratis.statemachine.StoreStateMachine;

import org.apache.ratis.server.RaftServer;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;

/**
 * The removal of compacted values from one member's files. A crash at any step leaves a valid data
 * directory, because the log is purged only behind a finished checkpoint.
 *
 * @param logEntry appends the erase command, and waits until this member has applied it and deleted
 *     the compacted rows; it can be repeated
 */
record Erasure(RaftMember member, RocksRows rows, DataDisk disk, Runnable logEntry) {
    void run() {
        try {
            erase(member.own().get());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException.Unavailable("interrupted while erasing", e);
        } catch (IOException
                | ExecutionException
                | RejectedExecutionException
                | RocksRows.ClosedException e) {
            throw new StoreException.Unavailable("cannot erase: " + e.getMessage(), e);
        }
    }

    private void erase(RaftServer.Division division)
            throws IOException, InterruptedException, ExecutionException {
        var directory = division.getRaftStorage().getStorageDir();
        StoreLog log = StoreLog.of(division);
        long lastToErase = log.getLastCommittedIndex();
        // These transfers have ended once this member applies another entry.
        List<Path> abandonedSnapshots = DataFolder.list(directory.getTmpDir().toPath());
        logEntry.run();
        abandonedSnapshots.forEach(DataFolder::deleteTree);
        // The checkpoints keep the old files, and a full disk would stop all members at once.
        long shortfall = disk.shortfallBytes(rows.sizeBytes());
        require(
                shortfall == 0,
                "the data directory's disk needs %d MiB more free space"
                        .formatted(Math.ceilDiv(shortfall, 1 << 20)));
        require(rows.rewriteFiles(), "the state was replaced or closed");

        log.closeSegment();
        // Gives the checkpoint an index of its own, and leaves an entry in the log.
        logEntry.run();
        require(
                ((StoreStateMachine) division.getStateMachine()).replaceCheckpoints(),
                "an older snapshot is being sent");
        long checkpoint = division.getStateMachine().getLatestSnapshot().getIndex();
        var _ = log.purgeUpTo(checkpoint - 1).get();
        require(log.getStartIndex() > lastToErase, "the log changed meanwhile");
        TornTails.erase(directory.getRoot().toPath());
        Durable.sync(directory.getStateMachineDir().toPath());
    }

    private static void require(boolean done, String reason) {
        if (!done) {
            throw new StoreException.Unavailable("cannot erase yet: " + reason);
        }
    }
}
