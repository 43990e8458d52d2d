package io.trireme.store.ratis.membership;

import io.trireme.store.core.Command;
import io.trireme.store.ratis.files.DataFolder;
import io.trireme.store.ratis.files.DataFolderException;
import io.trireme.store.ratis.files.Enrollment;
import io.trireme.store.ratis.files.StoredPeers;

import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.RaftPeer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * A comparison of a data directory with the running members' knowledge, before its member votes. It
 * finds faults that no checksum shows. Members that do not respond never prevent a start.
 */
public record StartCheck(String self, DataFolder folder, RemoteGroup group) {
    private static final Logger LOG = LoggerFactory.getLogger(StartCheck.class);

    /**
     * The id of no directory. Only a cluster that has never enrolled the member accepts it, and
     * does so every time.
     */
    private static final UUID NO_DIRECTORY = new UUID(0, 0);

    /** A new leader commits soon, but one that needs this member for its quorum never does. */
    private static final int ATTEMPTS_MAX = 2;

    private static final Duration PAUSE = Duration.ofMillis(200);

    /**
     * Returns why the member must not run on its directory.
     *
     * @param lastIndex the last entry in its log or checkpoint
     * @param stored the members in its Raft configuration file, if it has one
     * @throws DataFolderException if the running members are another cluster
     */
    public Optional<String> findFault(Enrollment enrollment, long lastIndex, List<RaftPeer> stored)
            throws InterruptedException {
        for (int attempt = 1; ; attempt++) {
            List<GroupInfoReply> first = group.survey();
            // The first handshakes of a process on a busy machine can exceed the time limit.
            List<GroupInfoReply> replies = first.isEmpty() && attempt == 1 ? group.survey() : first;
            Optional<String> rollback =
                    enrollment.takesPart() ? findRollback(replies, lastIndex) : Optional.empty();
            Optional<RemoteGroup.Leader> leader = RemoteGroup.Leader.among(replies);
            if (leader.isEmpty() || attempt > ATTEMPTS_MAX) {
                return rollback.or(() -> findUnfinishedRepair(replies, stored));
            }
            try {
                requireSameCluster(leader.get());
                Optional<String> unfinished =
                        findUnfinishedRepair(List.of(leader.get().reply()), stored);
                if (unfinished.isPresent()) {
                    return unfinished;
                }
                if (leader.get().find(self).isEmpty()) {
                    // The member learns of its removal when it runs.
                    return Optional.empty();
                }
                return findUnknownDirectory(leader.get(), enrollment)
                        .or(() -> findAlteredMembers(leader.get(), stored))
                        .or(() -> rollback);
            } catch (IOException e) {
                LOG.atInfo()
                        .addKeyValue("reason", e.getMessage())
                        .log("the leader did not confirm the data directory before the start");
            }
            Thread.sleep(PAUSE);
        }
    }

    /**
     * Protects what may be the last copy of a cluster whose other servers have started again from
     * nothing.
     */
    void requireSameCluster(RemoteGroup.Leader leader) throws IOException {
        if (folder.record().isEnrolled()
                && group.admin()
                        .enroll(leader.peer(), new Command.Enroll(self, NO_DIRECTORY, false))) {
            throw new DataFolderException(
                    "the other servers have formed a new cluster, and %s may hold the last copy of the old one; to continue with this data, stop them and run `trireme recover` here; to continue with theirs, run `trireme leave --force` here and join again"
                            .formatted(folder));
        }
    }

    /** A disk that is mounted again hides the record of a repair that began without it. */
    private Optional<String> findUnfinishedRepair(
            List<GroupInfoReply> replies, List<RaftPeer> stored) {
        return replies.stream()
                .map(RemoteGroup::membersOf)
                .filter(members -> showsUnfinishedRepair(self, stored, members))
                .findAny()
                .map(_ ->
                        "a self-repair of member %s began in another data directory since %s was last used"
                                .formatted(self, folder));
    }

    /**
     * @param members as another member knows them, which may be earlier than the stored ones
     */
    static boolean showsUnfinishedRepair(
            String self, List<RaftPeer> stored, List<RaftPeer> members) {
        int changes = StoredPeers.changes(members);
        return stored.stream().allMatch(peer -> peer.getPriority() < changes)
                && members.stream()
                        .map(StoredPeers::member)
                        .filter(one -> one.id().equals(self))
                        .findFirst()
                        .map(listed ->
                                !RepairSteps.withOwnRole(listed, stored, changes).equals(listed))
                        .orElseGet(() ->
                                RepairSteps.findRemovedByRepair(self, stored, changes).isPresent());
    }

    private Optional<String> findUnknownDirectory(RemoteGroup.Leader leader, Enrollment enrollment)
            throws IOException {
        if (group.admin().enroll(leader.peer(), enrollment.command(self))) {
            return Optional.empty();
        }
        return Optional.of(
                enrollment.takesPart()
                        ? "member %s has rejoined with another data directory since %s was last used"
                                .formatted(self, folder)
                        : "member %s has an empty data directory (%s), and its data is lost: it was a member before"
                                .formatted(self, folder));
    }

    /**
     * Configurations with the same count of changes are equal, and none is ahead of the leader's.
     */
    private Optional<String> findAlteredMembers(RemoteGroup.Leader leader, List<RaftPeer> stored) {
        boolean current = stored.stream().anyMatch(peer -> peer.getPriority() >= leader.changes());
        return current && !describe(stored).equals(describe(leader.members()))
                ? Optional.of(
                        "raft-meta.conf in %s is damaged: it names %s, but the members are %s"
                                .formatted(folder, describe(stored), describe(leader.members())))
                : Optional.empty();
    }

    private static List<String> describe(List<RaftPeer> peers) {
        return peers.stream()
                .map(peer ->
                        "%s at %s (change %d)"
                                .formatted(peer.getId(), peer.getAddress(), peer.getPriority()))
                .sorted()
                .toList();
    }

    /**
     * A member's commit index never passes its synced log, and every running member remembers the
     * highest one.
     */
    private Optional<String> findRollback(List<GroupInfoReply> replies, long lastIndex) {
        return replies.stream()
                .flatMap(reply -> reply.getCommitInfos().stream())
                .filter(commit -> commit.getServer().getId().toStringUtf8().equals(self))
                .map(CommitInfoProto::getCommitIndex)
                // Zero is also the value for a member that has reported nothing.
                .filter(index -> index > Math.max(0, lastIndex))
                .max(Long::compare)
                .map(index ->
                        "data directory %s was rolled back: its log ends at entry %d, but member %s had committed entry %d"
                                .formatted(folder, lastIndex, self, index));
    }
}
