package io.trireme.store.ratis;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.store.Bytes;
import io.trireme.store.LeadershipOutcome;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.Transaction;
import io.trireme.store.ratis.config.StoreLimits;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;

/** Members that keep several entries in flight, as they do over long round trips. */
@Timeout(180)
final class PipelineIT {
    private static final int WRITERS = 12;
    private static final int ROUNDS = 60;

    @TempDir Path folder;

    /** The sizes differ, so that messages overtake each other and are rejected. */
    @Test
    void eachWriteIsAppliedOnceWhileAFollowerRestartsAndTheLeaderChanges() throws Exception {
        var limits = StoreLimits.DEFAULT.withPipelineDepthMin(StoreLimits.PIPELINE_DEPTH_MAX);
        try (var group = new TestGroup(folder, limits, 3).withLongDeadlines().openAll();
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            String restarted = group.follower();
            var stores =
                    group.openIds().stream()
                            .filter(id -> !id.equals(restarted))
                            .map(group::store)
                            .toList();
            long before = stores.getFirst().currentRevision().value();
            var disturbed = new AtomicBoolean();
            List<Future<Integer>> writers =
                    IntStream.range(0, WRITERS)
                            .mapToObj(writer ->
                                    threads.submit(
                                            () -> write(stores.get(writer % 2), writer, disturbed)))
                            .toList();

            try {
                group.close(restarted);
                group.open(restarted);
                await().atMost(Duration.ofMinutes(1))
                        .until(() ->
                                group.store(group.awaitLeader()).moveLeadership(restarted)
                                        instanceof LeadershipOutcome.Moved);
            } finally {
                disturbed.set(true);
            }

            long written = 0;
            for (var writer : writers) {
                written += writer.get();
            }
            var last = new Revision(before + written);
            // A hash is local, so each member must have caught up before.
            group.open().forEach(store -> assertEquals(last, store.currentRevision()));
            for (RatisStore store : group.open()) {
                assertEquals(stores.getFirst().hash(last), store.hash(last));
            }
        }
    }

    /** Goes on for some rounds after the disturbance, and returns the number of its writes. */
    private static int write(Store store, int writer, AtomicBoolean disturbed) {
        int count = 0;
        for (int left = ROUNDS; left > 0; left -= disturbed.get() ? 1 : 0) {
            var value = Bytes.wrap(new byte[++count % 7 == 0 ? 40 << 10 : 16]);
            var _ = store.commit(Transaction.put(Bytes.utf8("/" + writer), value));
        }
        return count;
    }
}
