package io.trireme.store.ratis;

import static java.util.stream.Collectors.toSet;

import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.files.DataFolder;
import io.trireme.store.ratis.files.DataFolderException;
import io.trireme.store.ratis.files.Enrollment;
import io.trireme.store.ratis.files.MemberStartException;
import io.trireme.store.ratis.files.RaftFiles;
import io.trireme.store.ratis.files.Snapshots;
import io.trireme.store.ratis.files.StartFailure;
import io.trireme.store.ratis.files.StoredPeers;
import io.trireme.store.ratis.rows.RocksFiles;
import io.trireme.store.ratis.rpc.RaftSettings;

import org.apache.ratis.protocol.RaftGroup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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

    /**
     * Checks state, newest checkpoint, vote and log.
     *
     * @throws DataFolderException if one of them is damaged, or they do not fit together
     * @throws MemberStartException if the member's address is in use
     */
    static MemberStart inspect(StoreConfig config, DataFolder folder) {
        // First, since the files of a member that runs would look damaged.
        StartFailure.requireFree(config);
        Path log = folder.raft().resolve(RaftSettings.groupId(config).getUuid().toString());
        boolean hasLog = Files.exists(log);
        try (var rocks = new RocksFiles(folder.library(), config.limits())) {
            long applied = rocks.checkState(folder.state());
            // It may be sent to another member, who could not tell whose fault it is.
            Snapshots.newest(log.resolve("sm")).ifPresent(rocks::checkCheckpoint);
            RaftGroup group = RaftSettings.group(config, StoredPeers.read(log));
            if (hasLog) {
                RaftFiles.check(log, applied, voters(config, group), changed(group));
            }
            var enrollment = Enrollment.of(folder, config.joins(), hasLog);
            if (!hasLog && (applied >= 0 || enrollment.takesPart())) {
                throw new DataFolderException(
                        "the raft log in %s is missing, and this member took part already"
                                .formatted(log));
            }
            return new MemberStart(config, folder, enrollment, group, log, hasLog);
        } catch (IOException e) {
            throw StartFailure.explain(config, folder, e);
        }
    }

    /**
     * Whether it is in no group until its peers have said that it is new. One that is alone has
     * nobody to ask, one that joins is asked for.
     */
    boolean waits() {
        return !hasLog && !config.joins() && config.peers().size() > 1;
    }

    /** Who may have got this member's vote, as far as is known. */
    private static Set<String> voters(StoreConfig config, RaftGroup group) {
        return Stream.concat(
                        config.peers().keySet().stream(),
                        group.getPeers().stream().map(peer -> peer.getId().toString()))
                .collect(toSet());
    }

    /** Whether members were changed, so that a vote may be of one who left since. */
    private static boolean changed(RaftGroup group) {
        return group.getPeers().stream().anyMatch(peer -> peer.getPriority() > 0);
    }
}
