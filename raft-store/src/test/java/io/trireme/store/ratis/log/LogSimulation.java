package io.trireme.store.ratis.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/**
 * One seeded life of a log on a simulated disk: appends, conflicts, checkpoints, purges and
 * snapshots, with a killed process or a power cut at any operation of the disk, also in a recovery.
 *
 * <p>After each start the log must pass its checks, hold every entry that it acknowledged, hold no
 * segment that it reported as purged, and be a part of one log that it was given.
 */
final class LogSimulation {
    private static final int STEPS = 150;

    final SimulatedLogDisk disk = new SimulatedLogDisk();
    final TestLogs logs = new TestLogs();
    private final SplittableRandom random;
    private StoreLog log;

    /** The log as it was last given, from index 0 on. */
    private List<LogEntryProto> given = new ArrayList<>();

    /** Earlier versions of it, which the disk may still hold. */
    private final List<List<LogEntryProto>> replaced = new ArrayList<>();

    private long term = 1;
    private long acknowledged = -1;
    private long committed = -1;
    private long purged = -1;
    private int operationsLeft;

    LogSimulation(long seed) {
        random = new SplittableRandom(seed);
        disk.beforeEach((_, _) -> {
            if (--operationsLeft < 0) {
                throw new Crash();
            }
        });
    }

    private static final class Crash extends IOException {
        private static final long serialVersionUID = 1L;
    }

    void run() throws IOException {
        start();
        for (int step = 0; step < STEPS; step++) {
            try {
                step();
            } catch (IOException e) {
                assertTrue(operationsLeft < 0, e::toString);
            }
            if (operationsLeft < 0) {
                start();
            } else {
                assertEquals(List.of(), logs.faults);
                assertTrue(log.getFlushIndex() >= acknowledged, "the flush index lags");
                acknowledged = log.getFlushIndex();
                assertHolds(given);
            }
        }
    }

    private void start() throws IOException {
        while (true) {
            if (random.nextInt(3) > 0) {
                disk.cutPower(random);
            }
            operationsLeft = random.nextInt(random.nextBoolean() ? 12 : 120);
            try {
                log = logs.open(disk, committed);
                break;
            } catch (Crash _) {
                // The next start must cope with what this one left.
            }
        }
        int end = (int) log.getNextIndex();
        assertTrue(end > acknowledged, () -> "entry %d is lost".formatted(end));
        assertTrue(log.getStartIndex() > purged || log.getStartIndex() < 0, "a purge was undone");
        assertTrue(
                SegmentName.list(disk).reversed().stream()
                        .skip(1)
                        .allMatch(name -> name.end().isPresent()),
                "only the last segment is open");
        TermIndex last = log.getLastEntryTermIndex();
        replaced.addFirst(given);
        given =
                replaced.stream()
                        .filter(one ->
                                last == null
                                        || (one.size() >= end
                                                && TermIndex.valueOf(one.get(end - 1))
                                                        .equals(last)))
                        .findFirst()
                        .map(one -> new ArrayList<>(one.subList(0, end)))
                        .orElseThrow(() -> new AssertionError("the log ends in " + last));
        replaced.clear();
        assertHolds(given);
        assertEquals(end - 1, log.getFlushIndex());
        acknowledged = log.getFlushIndex();
        term++;
    }

    private void assertHolds(List<LogEntryProto> expected) throws IOException {
        assertEquals(expected.size(), log.getNextIndex());
        long start = log.getStartIndex() < 0 ? expected.size() : log.getStartIndex();
        assertTrue(start <= logs.checkpoint + 1, "the log begins after the checkpoint");
        assertNull(log.get(start - 1));
        for (long index = start; index < expected.size(); index++) {
            assertEquals(expected.get((int) index), log.get(index));
        }
    }

    private void step() throws IOException {
        switch (random.nextInt(14)) {
            case 0, 1 -> replaceSuffix();
            case 2 -> commit();
            case 3, 4 -> purge();
            case 5 -> installSnapshot();
            case 6 -> log.closeSegment();
            case 7 -> TestLogs.runAll(logs.background);
            case 8 -> TestLogs.runAll(logs.timers);
            case 9 -> {
                if (random.nextInt(4) == 0) {
                    operationsLeft = random.nextInt(3);
                    log.close();
                    operationsLeft = -1;
                }
            }
            default -> offer(Math.max(committed + 1, given.size() - random.nextInt(3)));
        }
    }

    private void extend(int count) {
        for (int i = 0; i < count; i++) {
            var data = new byte[random.nextInt(random.nextInt(20) == 0 ? 10_000 : 1_200)];
            random.nextBytes(data);
            given.add(TestLogs.entry(term, given.size(), data));
        }
    }

    /** Sends new entries, and before them those from an index on. */
    private void offer(long first) {
        extend(1 + random.nextInt(4));
        List<LogEntryProto> entries = List.copyOf(given.subList((int) first, given.size()));
        var durable =
                random.nextBoolean()
                        ? StoreLog.syncAfter(() -> log.append(entries))
                        : log.append(entries);
        for (CompletableFuture<Long> each : durable) {
            var _ = each.thenAccept(index -> acknowledge(entries.get((int) (index - first))));
        }
    }

    private void acknowledge(LogEntryProto entry) {
        int index = (int) entry.getIndex();
        if (index < given.size() && given.get(index).equals(entry)) {
            acknowledged = Math.max(acknowledged, index);
        }
    }

    /** A new leader has other entries from a random uncommitted one on, whose index it returns. */
    private int diverge() {
        int first = random.nextInt((int) committed + 1, given.size() + 1);
        replaced.addFirst(given);
        given = new ArrayList<>(given.subList(0, first));
        acknowledged = Math.min(acknowledged, first - 1);
        term++;
        return first;
    }

    private void replaceSuffix() {
        offer(diverge());
    }

    private void commit() {
        committed = random.nextLong(committed, log.getFlushIndex() + 1);
        log.updateCommitIndex(committed, term, false);
    }

    private void purge() {
        commit();
        logs.checkpoint = committed;
        long start = log.getStartIndex();
        var _ = log.purgeUpTo(committed).thenAccept(this::purged);
        assertTrue(log.getStartIndex() >= start || log.getStartIndex() < 0);
    }

    private void purged(long index) {
        purged = Math.max(purged, index);
    }

    /** The snapshot may end in the log or behind it, and may be of another leader's entries. */
    private void installSnapshot() throws IOException {
        long lowest = committed + 1;
        if (random.nextBoolean() || lowest == given.size()) {
            lowest = diverge();
            extend(1 + random.nextInt(6));
        }
        int index = random.nextInt((int) lowest, given.size());
        if (log.getNextIndex() != given.size()
                || !log.contains(TermIndex.valueOf(given.getLast()))) {
            given.subList(index + 1, given.size()).clear();
        }
        log.makeRoomFor(TermIndex.valueOf(given.get(index)));
        logs.checkpoint = index;
        committed = index;
        var _ = log.onSnapshotInstalled(index).thenAccept(this::purged);
    }
}
