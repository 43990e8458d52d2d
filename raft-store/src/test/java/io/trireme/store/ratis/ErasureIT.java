package io.trireme.store.ratis;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.trireme.store.Bytes;
import io.trireme.store.KeyRange;
import io.trireme.store.Operation;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.StoreException;
import io.trireme.store.Transaction;
import io.trireme.store.ratis.config.StoreLimits;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

@Timeout(180)
final class ErasureIT {
    private static final Bytes KEY = Bytes.utf8("/key");

    /** Has no repetition, so that compression leaves it readable. */
    private static final String CANARY = "q7Zk2XvB9mLw4RtY8cNp";

    @TempDir private Path directory;

    @Test
    void replacedValueLeavesEveryFileOfEveryMember() throws IOException {
        try (var group = new TestGroup(directory, StoreLimits.DEFAULT, 3).openAll()) {
            Store leader = group.store(group.awaitLeader());
            String absent = group.follower();
            Revision first = leader.commit(Transaction.put(KEY, Bytes.utf8(CANARY))).revision();
            // The canary gets into table files, a checkpoint, a session's reply and the log.
            group.open().forEach(store -> erase(store, first));
            leader.commit(
                    new Transaction(
                            List.of(),
                            List.of(
                                    new Operation.Get(KeyRange.single(KEY), 1),
                                    new Operation.Put(KEY, Bytes.utf8(CANARY))),
                            List.of()));
            group.close(absent);
            Revision replaced = leader.commit(Transaction.put(KEY, Bytes.utf8("new"))).revision();
            assertNotEquals(List.of(), filesWithCanary(group.dataFolder(absent)));

            group.open().forEach(store -> erase(store, replaced));
            erase(group.open(absent), replaced);

            group.ids().forEach(group::close);
            assertEquals(List.of(), filesWithCanary(directory));
            for (Store store : group.openAll().open()) {
                var found = (RangeOutcome.Found) store.range(RangeRequest.of(KEY));
                assertEquals("new", found.entries().getFirst().value().toUtf8());
            }
        }
    }

    private static void erase(Store store, Revision floor) {
        await().atMost(Duration.ofMinutes(1))
                .pollDelay(Duration.ZERO)
                .ignoreExceptionsInstanceOf(StoreException.class)
                .untilAsserted(() -> store.erase(floor));
    }

    private static List<Path> filesWithCanary(Path root) throws IOException {
        var found = new ArrayList<Path>();
        try (Stream<Path> paths = Files.walk(root)) {
            for (Path file : paths.filter(Files::isRegularFile).toList()) {
                if (!file.getParent().endsWith("native")
                        && Files.readString(file, ISO_8859_1).contains(CANARY)) {
                    found.add(file);
                }
            }
        }
        return found;
    }
}
