package io.trireme.deploy.life.raft;

import io.trireme.store.ratis.log.LogDirectory;
import io.trireme.store.ratis.log.LogRecovery;
import io.trireme.store.ratis.log.RaftFiles;

import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.raftlog.RaftLog;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/** A Raft log in one segment of Ratis' format. Its public methods are those of {@link RaftLog}. */
final class ModelLog {
    private final Path directory;
    private final List<LogEntryProto> entries = new ArrayList<>();
    private TermIndex base;
    private RaftConfiguration baseMembers;
    private RaftConfiguration members;
    private long committed;

    /**
     * @param base the last entry of the checkpoint that precedes the log
     */
    ModelLog(Path group, TermIndex base, RaftConfiguration first) throws IOException {
        this.directory = group.resolve("current");
        this.base = base;
        this.committed = base.getIndex();
        this.baseMembers =
                Files.exists(membersFile())
                        ? LogProtoUtils.toRaftConfiguration(
                                LogEntryProto.parseFrom(Files.readAllBytes(membersFile())))
                        : first;
        new LogRecovery(LogDirectory.of(group), base.getIndex()).recover((_, _) -> group);
        RaftFiles.readAfter(base.getIndex(), group, entries::add);
        readMembers();
    }

    public long getLastCommittedIndex() {
        return committed;
    }

    public long getStartIndex() {
        return base.getIndex() + 1;
    }

    public long getFlushIndex() {
        return base.getIndex() + entries.size();
    }

    public TermIndex getLastEntryTermIndex() {
        return getTermIndex(getFlushIndex());
    }

    public TermIndex getTermIndex(long index) {
        return index < getStartIndex() || index > getFlushIndex()
                ? null
                : TermIndex.valueOf(get(index));
    }

    TermIndex at(long index) {
        return index == base.getIndex() ? base : getTermIndex(index);
    }

    TermIndex last() {
        return at(getFlushIndex());
    }

    LogEntryProto get(long index) {
        return entries.get(offset(index));
    }

    List<LogEntryProto> from(long index, int countMax) {
        return entries.subList(offset(index), Math.min(entries.size(), offset(index) + countMax));
    }

    RaftConfiguration members() {
        return members;
    }

    void commit(long index) {
        committed = Math.max(committed, index);
    }

    /** Skips the entries that it has, and drops those that conflict. */
    void append(List<LogEntryProto> offered) throws IOException {
        List<LogEntryProto> fresh =
                offered.stream()
                        .dropWhile(one ->
                                one.getIndex() < getStartIndex()
                                        || TermIndex.valueOf(one).equals(at(one.getIndex())))
                        .toList();
        if (fresh.isEmpty()) {
            return;
        }
        int kept = offset(fresh.getFirst().getIndex());
        boolean whole = kept == 0 || kept < entries.size();
        var out = new ByteArrayOutputStream();
        if (whole) {
            out.write("RaftLog1".getBytes(StandardCharsets.US_ASCII));
            encode(entries.subList(0, kept), out);
        }
        encode(fresh, out);
        Files.write(
                segment(),
                out.toByteArray(),
                StandardOpenOption.CREATE,
                whole ? StandardOpenOption.TRUNCATE_EXISTING : StandardOpenOption.APPEND);
        entries.subList(kept, entries.size()).clear();
        entries.addAll(fresh);
        if (whole || fresh.stream().anyMatch(LogEntryProto::hasConfigurationEntry)) {
            readMembers();
        }
    }

    void restartAfter(TermIndex checkpoint, LogEntryProto configuration) throws IOException {
        Files.deleteIfExists(segment());
        storeMembers(configuration);
        entries.clear();
        base = checkpoint;
        baseMembers = LogProtoUtils.toRaftConfiguration(configuration);
        commit(checkpoint.getIndex());
        readMembers();
    }

    void storeMembers(LogEntryProto configuration) throws IOException {
        Files.write(membersFile(), configuration.toByteArray());
    }

    private void readMembers() {
        members =
                entries.reversed().stream()
                        .filter(LogEntryProto::hasConfigurationEntry)
                        .findFirst()
                        .map(LogProtoUtils::toRaftConfiguration)
                        .filter(logged ->
                                logged.getLogEntryIndex() >= baseMembers.getLogEntryIndex())
                        .orElse(baseMembers);
    }

    private static void encode(List<LogEntryProto> entries, ByteArrayOutputStream out)
            throws IOException {
        for (LogEntryProto entry : entries) {
            var one = new ByteArrayOutputStream();
            entry.writeDelimitedTo(one);
            out.write(withChecksum(one.toByteArray()));
        }
    }

    static byte[] withChecksum(byte[] bytes) {
        var crc = new CRC32C();
        crc.update(bytes);
        return ByteBuffer.allocate(bytes.length + Integer.BYTES)
                .put(bytes)
                .putInt((int) crc.getValue())
                .array();
    }

    private int offset(long index) {
        return Math.toIntExact(index - getStartIndex());
    }

    private Path segment() {
        return directory.resolve("log_inprogress_" + getStartIndex());
    }

    private Path membersFile() {
        return directory.resolve("raft-meta.conf");
    }
}
