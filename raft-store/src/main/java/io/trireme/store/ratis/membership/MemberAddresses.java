package io.trireme.store.ratis.membership;

import io.trireme.store.Members.Member;
import io.trireme.store.MembershipOutcome;
import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.files.DataFolder;
import io.trireme.store.ratis.files.DataFolderException;
import io.trireme.store.ratis.files.MemberStartException;
import io.trireme.store.ratis.files.StoredPeers;
import io.trireme.store.ratis.log.LogLock;
import io.trireme.store.ratis.transport.PeerClient;
import io.trireme.store.ratis.transport.PeerProtocol;
import io.trireme.store.ratis.transport.PeerTls;

import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.RaftPeerId;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Queries the members and changes a member's address from outside its process, which need not run.
 * It calls the other members' peer ports with the member's own certificate.
 */
public final class MemberAddresses implements AutoCloseable {
    private static final Duration CALL_LIMIT = Duration.ofSeconds(5);
    private static final Duration PAUSE = Duration.ofMillis(200);

    private final String self;
    private final Path dataFolder;
    private final String clusterId;
    private final GroupAdmin admin;
    private final PeerClient peers;

    /** The address of each member, corrected by the responses. */
    private final SortedMap<String, String> addresses = new TreeMap<>();

    /** The last failure of each member. */
    private final SortedMap<String, String> failures = new TreeMap<>();

    public MemberAddresses(StoreConfig config, List<Member> members) throws IOException {
        this.self = config.self();
        this.dataFolder = config.dataFolder();
        this.clusterId = config.clusterId();
        try {
            this.peers = new PeerClient(PeerTls.read(config), config);
        } catch (MemberStartException e) {
            throw new IOException(e.getMessage(), e);
        }
        this.admin = new GroupAdmin(PeerProtocol.groupId(config), peers, CALL_LIMIT);
        members.forEach(member -> addresses.put(member.id(), member.address()));
    }

    /**
     * The last committed members that a data directory knows; empty before the first commit.
     *
     * @throws io.trireme.store.ratis.files.DataFolderException if it is not a readable data
     *     directory
     */
    public static List<Member> stored(Path dataFolder, String clusterId) throws IOException {
        Path log = DataFolder.existing(dataFolder).log(clusterId);
        return StoredPeers.read(log).orElse(List.of()).stream().map(StoredPeers::member).toList();
    }

    /**
     * Has the leader record the member's addresses. Repeating it changes nothing.
     *
     * @param clientUrl empty to keep the recorded one
     * @param dryRun whether to return the outcome without changing anything
     * @throws IOException if no leader confirms it in time; the change may have been applied
     */
    public MembershipOutcome update(
            String address, Optional<String> clientUrl, boolean dryRun, Duration limit)
            throws IOException, InterruptedException {
        if (runsElsewhere()) {
            return new MembershipOutcome.Refused(
                    MembershipOutcome.Refusal.MEMBER_EXISTS,
                    "member %s is running at %s, so this machine is a clone of it; run `trireme leave --force` here, and join under another name"
                            .formatted(self, addresses.get(self)));
        }
        long deadline = System.nanoTime() + limit.toNanos();
        do {
            // Its own old address is the least likely to respond.
            for (String id :
                    addresses.keySet().stream()
                            .sorted(Comparator.comparing(self::equals))
                            .toList()) {
                try {
                    Optional<MembershipOutcome> outcome = attempt(id, address, clientUrl, dryRun);
                    if (outcome.isPresent()) {
                        return outcome.get();
                    }
                    failures.put(id, "not the leader");
                } catch (IOException e) {
                    failures.put(id, String.valueOf(e.getMessage()));
                }
            }
            Thread.sleep(PAUSE);
        } while (System.nanoTime() - deadline < 0);
        throw new IOException("no Raft leader confirmed the address in time: " + failures);
    }

    /** Whether the member responds although no process runs on this data directory. */
    private boolean runsElsewhere() {
        try {
            if (!addresses.containsKey(self) || !respondsAt(addresses.get(self))) {
                return false;
            }
            DataFolder folder = DataFolder.existing(dataFolder);
            LogLock.take(folder, folder.log(clusterId)).close();
            return true;
        } catch (IOException | DataFolderException _) {
            // The member holds the lock.
            return false;
        }
    }

    private boolean respondsAt(String address) {
        try {
            return describe(self, address)
                    .getRoleInfoProto()
                    .getSelf()
                    .getId()
                    .toStringUtf8()
                    .equals(self);
        } catch (IOException _) {
            return false;
        }
    }

    /** Empty if the member is not the leader, or has just handed leadership over. */
    private Optional<MembershipOutcome> attempt(
            String id, String address, Optional<String> clientUrl, boolean dryRun)
            throws IOException {
        // A member that has moved already can win an election, although no follower reaches it.
        boolean moved = id.equals(self) && respondsAt(address);
        String target = moved ? address : addresses.get(id);
        GroupInfoReply reply = describe(id, target);
        if (reply.getConf().isEmpty()) {
            return Optional.empty();
        }
        var conf = reply.getConf().get();
        List<Member> members = StoredPeers.peers(conf).stream().map(StoredPeers::member).toList();
        members.forEach(member -> addresses.put(member.id(), member.address()));
        if (!reply.getRoleInfoProto().hasLeaderInfo() || conf.getOldPeersCount() > 0) {
            return Optional.empty();
        }
        var update = new MemberChange.Update(self, address);
        // The others need no quorum of their own for a move that has already happened.
        List<Member> actual =
                members.stream()
                        .map(member ->
                                moved && member.id().equals(self) ? update.moved(member) : member)
                        .toList();
        var view = new GroupView(id, actual, silent(members), Map.of());
        List<Member> next;
        switch (update.plan(view)) {
            case MemberChange.Denied(var why) -> {
                return Optional.of(why);
            }
            case MemberChange.Next(var planned) ->
                    next = planned.stream().map(member -> withUrl(member, clientUrl)).toList();
        }
        if (!dryRun && !Set.copyOf(next).equals(Set.copyOf(members))) {
            if (id.equals(self) && !moved) {
                transferLeadership(view);
                return Optional.empty();
            }
            admin.change(
                    StoredPeers.peer(id, target), StoredPeers.change(conf, next, 1), CALL_LIMIT);
        }
        Member changed =
                next.stream().filter(member -> member.id().equals(self)).findFirst().orElseThrow();
        return Optional.of(new MembershipOutcome.Changed(changed, next));
    }

    private Member withUrl(Member member, Optional<String> clientUrl) {
        return member.id().equals(self) && clientUrl.isPresent()
                ? new Member(self, member.address(), clientUrl, member.learner())
                : member;
    }

    /** Followers could not forward writes to a leader that listens at its old address. */
    private void transferLeadership(GroupView view) throws IOException {
        Member successor =
                view.voters().stream()
                        .filter(member -> !member.id().equals(self) && view.answers(member))
                        .findFirst()
                        .orElseThrow(() ->
                                new IOException("no other voting member can take over leadership"));
        admin.transfer(
                StoredPeers.peer(self, addresses.get(self)),
                RaftPeerId.valueOf(successor.id()),
                CALL_LIMIT);
    }

    private Set<String> silent(List<Member> members) {
        var silent = new TreeSet<String>();
        for (Member member : members) {
            try {
                if (member.id().equals(self) || !describe(member.id()).isSuccess()) {
                    silent.add(member.id());
                }
            } catch (IOException _) {
                silent.add(member.id());
            }
        }
        return silent;
    }

    /** The end of a member's log; empty if it does not respond as a member of this cluster. */
    public Optional<LogEnd> findLogEnd(String id) {
        try {
            var log = describe(id).getLogInfoProto();
            var last = log.hasLastEntry() ? log.getLastEntry() : log.getLastSnapshot();
            return Optional.of(new LogEnd(last.getTerm(), last.getIndex()));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /** The members as one of them knows them. */
    public List<Member> listedBy(String id) throws IOException {
        return describe(id).getConf().stream()
                .flatMap(conf -> StoredPeers.peers(conf).stream())
                .map(StoredPeers::member)
                .toList();
    }

    private GroupInfoReply describe(String id) throws IOException {
        return describe(id, addresses.get(id));
    }

    private GroupInfoReply describe(String id, String address) throws IOException {
        return admin.info(StoredPeers.peer(id, address));
    }

    @Override
    public void close() {
        peers.close();
    }
}
