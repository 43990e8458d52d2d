package io.trireme.store.ratis.log;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.trireme.store.ratis.files.DataFolderException;
import io.trireme.store.ratis.files.Snapshots;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;

/** The logs that a power cut can leave, and the damage that looks like them. */
final class RaftFilesTest {
    private static final int SECTOR = 512;
    private static final String OPEN = "log_inprogress_0";

    @TempDir Path group;
    private Path current;

    @BeforeEach
    void format() throws IOException {
        current = Files.createDirectory(group.resolve("current"));
        Files.writeString(current.resolve("raft-meta"), "term=1\nvotedFor=\n");
    }

    @Test
    void anySubsetOfAnUnfinishedFlushIsAccepted() throws IOException {
        mark(new FlushMark(1));
        for (int lost = 1; lost < 1 << 6; lost++) {
            write(OPEN, withLostSectors(lost));
            check();
        }
    }

    @Test
    void theSameBytesAreDamageIfTheFlushHadFinished() throws IOException {
        mark(new FlushMark(4));
        for (int lost = 1; lost < 1 << 6; lost++) {
            write(OPEN, withLostSectors(lost));
            assertThrows(DataFolderException.class, this::check, "sectors " + lost);
        }
    }

    @Test
    void onlyTheMarkDecidesWhereverASectorBoundarySplitsTheLastEntry() throws IOException {
        for (int padding = 200; padding < 200 + SECTOR; padding++) {
            byte[][] data = {new byte[padding], new byte[300]};
            Arrays.fill(data[1], (byte) 'x');
            int synced = LogSegmentFileTest.entries(0, 0, i -> data[i]).length;
            byte[] whole =
                    Arrays.copyOf(LogSegmentFileTest.entries(0, 1, i -> data[i]), 4 * SECTOR);
            for (int sector = synced / SECTOR; sector < 3; sector++) {
                byte[] log = whole.clone();
                Arrays.fill(
                        log, Math.max(synced, sector * SECTOR), (sector + 1) * SECTOR, (byte) 0);
                if (!Arrays.equals(log, whole)) {
                    write(OPEN, log);
                    mark(new FlushMark(0));
                    assertDoesNotThrow(this::check, synced + ":" + sector);
                    mark(new FlushMark(1));
                    assertThrows(DataFolderException.class, this::check, synced + ":" + sector);
                }
            }
        }
    }

    @Test
    void aHoleIsDamageWithoutAValidMark() throws IOException {
        write(OPEN, withLostSectors(0b10));
        assertThrows(DataFolderException.class, this::check);
        write(FlushMark.FILE, new byte[12]);
        assertThrows(DataFolderException.class, this::check);
    }

    @Test
    void noFlippedBitPassesForATornTailEvenIfTheMarkLags() throws IOException {
        mark(new FlushMark(-1));
        byte[] whole = entries(0, 1);
        for (int position = 0; position < whole.length; position++) {
            // The entries' data is all alike, so a sample of it is enough.
            int bits = whole[position] != 'x' ? Byte.SIZE : position % 100 == 0 ? 1 : 0;
            for (int bit = 0; bit < bits; bit++) {
                byte[] damaged = Arrays.copyOf(whole, 32 << 10);
                damaged[position] ^= (byte) (1 << bit);
                write(OPEN, damaged);
                assertThrows(DataFolderException.class, this::check, position + ":" + bit);
            }
        }
    }

    @Test
    void aTornTailIsKeptAsideUntilItIsErased() throws IOException {
        mark(new FlushMark(1));
        byte[] torn = withLostSectors(0b10);
        write(OPEN, torn);

        assertEquals(List.of(OPEN), recover());

        byte[] synced = entries(0, 1);
        Path copy = group.resolve("torn/entry-0000000000000000002");
        assertArrayEquals(synced, Files.readAllBytes(current.resolve(OPEN)));
        assertArrayEquals(
                Arrays.copyOfRange(torn, synced.length, entries(0, 4).length),
                Files.readAllBytes(copy));
        TornTails.erase(group);
        assertFalse(Files.exists(copy));
    }

    @Test
    void anInterruptedPurgeIsFinished() throws IOException {
        Files.createDirectories(group.resolve("sm/checkpoint-1-4"));
        write("log_0-1", entries(0, 1));
        write("log_inprogress_4", entries(4, 5));
        assertEquals(List.of("log_inprogress_4"), recover());
    }

    @Test
    void aLogThatASnapshotReplacedIsDeleted() throws IOException {
        Files.createDirectories(group.resolve("sm/checkpoint-1-9"));
        write(OPEN, entries(0, 1));
        assertEquals(List.of(), recover());
    }

    @Test
    void aGapIsDamageUnlessATruncationWasInterrupted() throws IOException {
        write("log_0-3", entries(0, 1));
        write("log_inprogress_4", entries(4, 5));
        mark(new FlushMark(1));
        assertThrows(DataFolderException.class, this::check);

        mark(FlushMark.TRUNCATING);
        assertEquals(List.of("log_0-1"), recover());
    }

    @Test
    void theMarksFormatIsStable() throws IOException {
        write(FlushMark.FILE, HexFormat.of().parseHex("000000000000126721a4846c"));
        assertEquals(new FlushMark(4711), FlushMark.read(new LogDirectory(current)));
    }

    /** Entries 0 to 4. The last three share a flush of six sectors, one for each bit. */
    private static byte[] withLostSectors(int lost) throws IOException {
        int synced = entries(0, 1).length;
        byte[] log = Arrays.copyOf(entries(0, 4), 16 * SECTOR);
        for (int bit = 0; bit < 6; bit++) {
            int start = (synced / SECTOR + bit) * SECTOR;
            if ((lost >> bit & 1) == 1) {
                Arrays.fill(log, Math.max(synced, start), start + SECTOR, (byte) 0);
            }
        }
        return log;
    }

    private static byte[] entries(int first, int last) throws IOException {
        var data = new byte[850];
        Arrays.fill(data, (byte) 'x');
        return LogSegmentFileTest.entries(first, last, _ -> data);
    }

    private void mark(FlushMark mark) throws IOException {
        write(FlushMark.FILE, mark.encode());
    }

    private void write(String name, byte[] bytes) throws IOException {
        // Overwriting would make ext4 write the file to the disk each time.
        Files.deleteIfExists(current.resolve(name));
        Files.write(current.resolve(name), bytes);
    }

    private void check() throws IOException {
        RaftFiles.check(group, -1, Set.of(), false);
    }

    private List<String> recover() throws IOException {
        check();
        var disk = new LogDirectory(current);
        new LogRecovery(disk, Snapshots.newestIndex(group.resolve("sm")))
                .recover((index, tail) -> TornTails.keep(group, index, tail));
        check();
        return SegmentName.list(disk).stream().map(SegmentName::file).toList();
    }
}
