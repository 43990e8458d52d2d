package io.trireme.store.ratis.history;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.trireme.store.HistoryPoint;
import io.trireme.store.StoreHistory;
import io.trireme.store.core.HistoryMarks;
import io.trireme.store.core.RowView;
import io.trireme.store.ratis.files.DataFolder;
import io.trireme.store.ratis.files.Snapshots;
import io.trireme.store.ratis.log.RaftFiles;
import io.trireme.store.ratis.rows.Applied;
import io.trireme.store.ratis.rows.EntryWrite;
import io.trireme.store.ratis.rows.RocksRows;

import org.apache.ratis.server.protocol.TermIndex;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * A file that names an entry that the member has applied. A crash sets the rows back to their last
 * flush, and Ratis stores no commit index, so a leader could otherwise replace what the member had
 * applied. The file is not synced: an old mark is still true, and a torn one is ignored.
 *
 * <p>As a history it knows only its own point, which is enough for peers to compare.
 */
public record AppliedMark(TermIndex entry, HistoryPoint current) implements StoreHistory {
    public static Optional<AppliedMark> of(RowView rows) {
        return Applied.read(rows).map(entry -> new AppliedMark(entry, HistoryMarks.current(rows)));
    }

    public static Optional<AppliedMark> find(DataFolder folder) throws IOException {
        if (Files.notExists(folder.appliedMark())) {
            return Optional.empty();
        }
        String[] lines = Files.readString(folder.appliedMark(), ISO_8859_1).split("\n", -1);
        if (lines.length < 2 || !lines[1].equals(checksum(lines[0]))) {
            return Optional.empty();
        }
        String[] fields = lines[0].split(" ", -1);
        return Optional.of(
                new AppliedMark(
                        TermIndex.valueOf(Long.parseLong(fields[0]), Long.parseLong(fields[1])),
                        HistoryPoint.parse(fields[2])));
    }

    /** Overwrites the file in place, so that the kernel needs no new block and no early flush. */
    public void write(DataFolder folder) throws IOException {
        String line = entry.getTerm() + " " + entry.getIndex() + " " + current.text();
        Files.writeString(
                folder.appliedMark(),
                line + "\n" + checksum(line) + "\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE);
    }

    private static String checksum(String line) {
        var crc = new CRC32C();
        crc.update(line.getBytes(ISO_8859_1));
        return Long.toHexString(crc.getValue());
    }

    /** Applies the log up to this mark, unless the log does not lead from the rows to it. */
    public void replay(Path log, RocksRows rows) throws IOException {
        long applied = Applied.of(rows).map(TermIndex::getIndex).orElse(-1L);
        if (applied >= entry.getIndex()
                || applied < Snapshots.newestIndex(log.resolve("sm"))
                || RaftFiles.last(log).filter(this::isReachedBy).isEmpty()) {
            return;
        }
        RaftFiles.readAfter(
                applied,
                log,
                logged -> {
                    if (logged.getIndex() <= entry.getIndex()) {
                        EntryWrite.replay(rows, logged);
                    }
                });
    }

    private boolean isReachedBy(TermIndex last) {
        return last.getIndex() >= entry.getIndex() && last.getTerm() >= entry.getTerm();
    }

    @Override
    public HistoryPoint.Match match(HistoryPoint point) {
        return HistoryPoint.Match.UNKNOWN;
    }

    @Override
    public List<String> ancestors() {
        return List.of();
    }
}
