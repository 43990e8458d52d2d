package io.trireme.store.ratis;

import static java.util.stream.Collectors.toSet;

import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.files.DataFolder;
import io.trireme.store.ratis.files.DataFolderException;
import io.trireme.store.ratis.files.Enrollment;
import io.trireme.store.ratis.files.MemberStartException;
import io.trireme.store.ratis.files.RepairRecord;
import io.trireme.store.ratis.files.Snapshots;
import io.trireme.store.ratis.files.StartFailure;
import io.trireme.store.ratis.files.StoredPeers;
import io.trireme.store.ratis.history.AppliedMark;
import io.trireme.store.ratis.log.LogLock;
import io.trireme.store.ratis.log.RaftFiles;
import io.trireme.store.ratis.rows.RocksFiles;
import io.trireme.store.ratis.rows.RocksRows;
import io.trireme.store.ratis.rpc.RaftSettings;
import io.trireme.store.ratis.transport.PeerProtocol;

import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What a member begins with, found before RocksDB or Ratis open its files: both write as they do,
 * and a folder that is refused must stay as it is.
 *
 * @param log Ratis' folder of the group
 * @param hasLog whether that is there
 */
record MemberStart(
        StoreConfig config,
        DataFolder folder,
        Enrollment enrollment,
        RaftGroup group,
        Path log,
        boolean hasLog) {

    static final String REMEDY =
            "; replace this member (trireme store member --help), or restore a backup";

    /**
     * Checks state, newest checkpoint, vote and log.
     *
     * @throws DataFolderException if one of them is damaged, they do not fit together, or a member
     *     runs on them
     * @throws MemberStartException if the member's address is in use
     */
    static MemberStart inspect(StoreConfig config, DataFolder folder) {
        Path log = logOf(config, folder);
        boolean hasLog = RaftFiles.exist(log);
        // The files of a member that runs would look damaged.
        try (var _ = hasLog ? LogLock.take(folder, log) : null) {
            StartFailure.requireFree(config);
            RaftGroup group = RaftSettings.group(config, storedMembers(config, folder));
            var enrollment = Enrollment.of(folder, config.joins(), hasLog);
            var start = new MemberStart(config, folder, enrollment, group, log, hasLog);
            start.requireWhole();
            if (!hasLog && !config.joins()) {
                folder.markFounder();
            }
            return start;
        } catch (IOException e) {
            throw StartFailure.explain(config, folder, e);
        }
    }

    /**
     * Ratis stores each old configuration again as it replays the log. A crash can so leave one
     * from before this member joined, and then the log decides.
     */
    private static Optional<List<RaftPeer>> storedMembers(StoreConfig config, DataFolder folder)
            throws IOException {
        Path log = logOf(config, folder);
        Optional<List<RaftPeer>> stored = StoredPeers.read(log);
        boolean omitted =
                stored.isPresent()
                        && stored.get().stream()
                                .noneMatch(peer -> peer.getId().toString().equals(config.self()));
        return omitted && Enrollment.wasAccepted(folder)
                ? RaftFiles.findLastConfiguration(log).map(StoredPeers::peers).or(() -> stored)
                : stored;
    }

    static Path logOf(StoreConfig config, DataFolder folder) {
        return folder.raft().resolve(PeerProtocol.groupId(config).getUuid().toString());
    }

    /** Applies again what a crash has taken from the rows, before any leader can replace it. */
    void replayApplied(RocksRows rows) {
        try {
            Optional<AppliedMark> mark = AppliedMark.find(folder);
            if (hasLog && mark.isPresent()) {
                mark.get().replay(log, rows);
            }
        } catch (IOException e) {
            throw StartFailure.explain(config, folder, e);
        }
    }

    /** Whether the member waits for an operator to add it. */
    boolean awaitsOperator() {
        return enrollment.joins() && RepairRecord.find(folder).isEmpty();
    }

    private void requireWhole() throws IOException {
        try (var rocks = new RocksFiles(folder.library(), config.limits())) {
            long applied = rocks.checkState(folder.state());
            // It may be sent to another member, who could not tell whose fault it is.
            Snapshots.newest(log.resolve("sm")).ifPresent(rocks::checkCheckpoint);
            if (hasLog) {
                RaftFiles.check(log, applied, voters(), changed());
            } else if (applied >= 0 || enrollment.takesPart()) {
                throw new DataFolderException(
                        "the raft log in %s is missing, but this member has run before"
                                .formatted(log));
            }
        } catch (DataFolderException e) {
            throw new DataFolderException(e.getMessage() + REMEDY, e);
        }
    }

    /**
     * Whether it is in no group until its peers have said that it is new. One that is alone has
     * nobody to ask, one that joins is asked for.
     */
    boolean waits() {
        return !hasLog && !config.joins() && config.peers().size() > 1;
    }

    boolean foundsAlone() {
        return !hasLog && !config.joins() && !waits();
    }

    /** Who may have got this member's vote, as far as is known. */
    private Set<String> voters() {
        return Stream.concat(
                        config.peers().keySet().stream(),
                        group.getPeers().stream().map(peer -> peer.getId().toString()))
                .collect(toSet());
    }

    /** Whether members were changed, so that a vote may be of one who left since. */
    private boolean changed() {
        return group.getPeers().stream().anyMatch(peer -> peer.getPriority() > 0);
    }
}
