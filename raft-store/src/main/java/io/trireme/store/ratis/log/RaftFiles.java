package io.trireme.store.ratis.log;

import static io.trireme.store.ratis.log.LogRecovery.damaged;

import io.trireme.common.io.Durable;
import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.files.DataFolder;
import io.trireme.store.ratis.files.DataFolderException;
import io.trireme.store.ratis.files.Snapshots;

import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.server.protocol.TermIndex;

import java.io.File;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Ratis' directory of a group, with the vote and the log, while no member runs on it. */
public final class RaftFiles {
    /** The files that Ratis creates before it has formatted a group's directory. */
    private static final Set<String> UNFORMATTED = Set.of("in_use.lock", "raft-meta.tmp");

    private RaftFiles() {}

    private static LogRecovery log(Path group) throws IOException {
        return new LogRecovery(LogDirectory.of(group), checkpoint(group));
    }

    private static long checkpoint(Path group) {
        return Snapshots.newestIndex(group.resolve("sm"));
    }

    /** Whether a group's directory holds more than what an interrupted first start leaves. */
    public static boolean exist(Path group) {
        File[] children = group.toFile().listFiles();
        if (children == null) {
            return Files.exists(group) && !UNFORMATTED.contains(group.getFileName().toString());
        }
        return Stream.of(children).anyMatch(child -> exist(child.toPath()));
    }

    /**
     * Checks a group's directory, and changes nothing.
     *
     * @param applied the last entry that the state holds, or -1
     * @param members who may have got this member's vote
     * @param changed whether it may also be one who was a member once
     */
    public static void check(Path group, long applied, Set<String> members, boolean changed)
            throws IOException {
        Path folder = LogDirectory.of(group).path();
        if (!Files.isDirectory(folder)) {
            throw damaged(group, "it has no directory 'current'");
        }
        checkVote(folder.resolve("raft-meta"), members, changed);
        log(group).check(applied);
    }

    private static void checkVote(Path file, Set<String> members, boolean changed) {
        if (!Files.exists(file)) {
            throw damaged(file, "it is missing");
        }
        Properties vote = readVote(file);
        String term = vote.getProperty("term", "");
        String votedFor = vote.getProperty("votedFor", "");
        if (!term.matches("\\d{1,18}")) {
            throw damaged(file, "it names no term");
        }
        boolean possible =
                members.contains(votedFor) || (changed && StoreConfig.isMemberId(votedFor));
        if (!votedFor.isEmpty() && !possible) {
            throw damaged(file, "it names a vote for '" + votedFor + "', which is not a member");
        }
    }

    private static Properties readVote(Path file) {
        var vote = new Properties();
        try (Reader in = Files.newBufferedReader(file)) {
            vote.load(in);
        } catch (IOException | IllegalArgumentException e) {
            throw damaged(file, "it cannot be read: " + e.getMessage());
        }
        return vote;
    }

    /**
     * Reports a stored term below that of the last entry; the vote has no checksum. Raising it
     * would not be safe: the member may have voted in any later term. The files must have passed
     * {@link #check}.
     */
    public static Optional<String> findLowTerm(Path group, long logTerm) {
        Path file = group.resolve("current/raft-meta");
        long term = Long.parseLong(readVote(file).getProperty("term"));
        return term < logTerm
                ? Optional.of(
                        "%s is damaged: its term %d is below the log's term %d"
                                .formatted(file, term, logTerm))
                : Optional.empty();
    }

    /** Makes the checkpoints durable, or deletes what an interrupted first start has left. */
    public static void prepare(Path group) throws IOException {
        if (exist(group)) {
            // A killed process may not have synced the checkpoint that replaces the log.
            Durable.sync(Files.createDirectories(group.resolve("sm")));
        } else {
            DataFolder.deleteTree(group);
        }
    }

    /**
     * Reads the entries of a group's log after an index, in order. An entry that was being appended
     * at a crash is left out.
     *
     * @throws DataFolderException if the log does not reach that entry, or an entry is damaged
     */
    public static void readAfter(long index, Path group, Consumer<LogEntryProto> reader)
            throws IOException {
        log(group).readAfter(index, reader);
    }

    /** The last whole entry of a group's log, if it has any. It checks no others. */
    public static Optional<TermIndex> last(Path group) throws IOException {
        return log(group).last();
    }

    /** The last configuration that a group's log has after its checkpoint. */
    public static Optional<RaftConfigurationProto> findLastConfiguration(Path group)
            throws IOException {
        var last = new AtomicReference<RaftConfigurationProto>();
        readAfter(
                checkpoint(group),
                group,
                entry -> {
                    if (entry.hasConfigurationEntry()) {
                        last.set(entry.getConfigurationEntry());
                    }
                });
        return Optional.ofNullable(last.get());
    }
}
