package io.trireme.store.ratis.membership;

import io.trireme.store.Members;
import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.files.DataFolder;
import io.trireme.store.ratis.files.RepairRecord;
import io.trireme.store.ratis.files.StoredPeers;

import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.util.NetUtils;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The membership changes of a self-repair. Each method reads the group, requests at most one
 * change, and is called until it returns no reason to wait. All throw {@link Abandoned} if an
 * operator must decide.
 */
public record RepairSteps(StoreConfig config, DataFolder folder, RemoteGroup group) {

    /** A repair that must not begin or continue. */
    public static final class Abandoned extends Exception {
        private static final long serialVersionUID = 1L;

        public Abandoned(String reason) {
            super(reason);
        }
    }

    private interface Planner {
        RepairPlan plan(RemoteGroup.Leader leader, GroupView view) throws IOException;
    }

    /** Removes this member, whose server must not run. It writes the {@link RepairRecord} first. */
    public Optional<String> leave(Instant now) throws IOException, InterruptedException, Abandoned {
        Optional<RepairRecord> begun = folder.record().interruptedRepair();
        return step((leader, view) -> {
            boolean listed = view.find(config.self()).isPresent();
            boolean heard =
                    leader.findSilence(config.self())
                            .filter(time -> !listed || time.compareTo(silence()) <= 0)
                            .isPresent();
            Optional<Members.Member> own =
                    view.find(config.self())
                            .map(one -> withOwnRole(one, storedMembers(), leader.changes()))
                            .or(() ->
                                    findRemovedByRepair(
                                            config.self(), storedMembers(), leader.changes()));
            boolean ownRemoval =
                    begun.map(repair -> isUndisturbed(repair, leader)).orElse(own.isPresent());
            RepairPlan plan = RepairPlan.leave(view, config.self(), heard, ownRemoval);
            boolean unrecorded = !listed && ownRemoval && begun.isEmpty();
            if (!(plan instanceof RepairPlan.Change) && !unrecorded) {
                return plan;
            }
            try {
                new StartCheck(config.self(), folder, group).requireSameCluster(leader);
            } catch (IOException e) {
                return new RepairPlan.Wait("the leader does not commit: " + e.getMessage());
            }
            new RepairRecord(
                            begun.map(RepairRecord::stage).orElse(RepairRecord.Stage.REMOVING),
                            begun.map(RepairRecord::started).orElse(now),
                            begun.map(RepairRecord::member).or(() -> own).orElseThrow(),
                            leader.changes() % StoredPeers.CHANGE_STEP,
                            view.members().stream()
                                    .filter(one -> !one.id().equals(config.self()))
                                    .map(Members.Member::address)
                                    .toList())
                    .write(folder);
            return plan;
        });
    }

    /** Adds this running server as a learner, and waits until it has stored that membership. */
    public Optional<String> add(RepairRecord repair)
            throws IOException, InterruptedException, Abandoned {
        return step((leader, view) -> {
            RepairPlan plan = RepairPlan.add(view, repair.member(), isUndisturbed(repair, leader));
            boolean copying =
                    plan instanceof RepairPlan.Reached
                            && StoredPeers.read(log()).orElse(List.of()).stream()
                                    .noneMatch(peer -> peer.getPriority() >= leader.changes());
            return copying ? new RepairPlan.Wait("the learner is catching up") : plan;
        });
    }

    public Optional<String> promote(RepairRecord repair)
            throws IOException, InterruptedException, Abandoned {
        return step((_, view) -> RepairPlan.promote(view, repair.member()));
    }

    /**
     * A voter is listed as a learner if an earlier repair was cut short, and its record is gone
     * with its directory. It is still a voter unless an operator has changed the members since.
     */
    static Members.Member withOwnRole(Members.Member listed, List<RaftPeer> stored, int changes) {
        boolean voter =
                stored.stream()
                        .filter(peer ->
                                (changes - peer.getPriority()) % StoredPeers.CHANGE_STEP == 0)
                        .map(StoredPeers::member)
                        .anyMatch(one -> one.id().equals(listed.id()) && !one.learner());
        return new Members.Member(
                listed.id(), listed.address(), listed.clientUrl(), listed.learner() && !voter);
    }

    /**
     * Returns a member that the leader does not list, if the only change since its stored members
     * was a repair's. A repair removes only its own member.
     */
    static Optional<Members.Member> findRemovedByRepair(
            String self, List<RaftPeer> stored, int changes) {
        return stored.stream()
                .filter(peer -> changes - peer.getPriority() == StoredPeers.CHANGE_STEP)
                .map(StoredPeers::member)
                .filter(one -> one.id().equals(self))
                .findFirst();
    }

    /** Their damage may be the one that is being repaired. */
    private List<RaftPeer> storedMembers() {
        return StoredPeers.readIfWhole(log());
    }

    private Duration silence() {
        return config.timeouts().electionTimeoutMax().multipliedBy(2);
    }

    private Path log() {
        return folder.log(config.clusterId());
    }

    private static boolean isUndisturbed(RepairRecord repair, RemoteGroup.Leader leader) {
        return leader.changes() % StoredPeers.CHANGE_STEP == repair.operatorChanges();
    }

    private Optional<String> step(Planner planner)
            throws IOException, InterruptedException, Abandoned {
        Optional<RemoteGroup.Leader> found = RemoteGroup.Leader.among(group.survey());
        if (found.isEmpty()) {
            return Optional.of(RepairPlan.noQuorum().reason());
        }
        RemoteGroup.Leader leader = found.get();
        requireOwnAddress(leader);
        Optional<GroupView> view =
                GroupView.of(
                        leader.peer(),
                        leader.reply(),
                        silence(),
                        peer -> group.follows(peer, leader));
        if (view.isEmpty()) {
            return Optional.of("a membership change is in progress");
        }
        return switch (planner.plan(leader, view.get())) {
            case RepairPlan.Reached _ -> Optional.empty();
            case RepairPlan.Wait(var reason) -> Optional.of(reason);
            case RepairPlan.Stop(var reason) -> throw new Abandoned(reason);
            case RepairPlan.Change(var members) -> Optional.of(request(leader, members));
        };
    }

    /** A member of this name at another address is another server, even while it is down. */
    private void requireOwnAddress(RemoteGroup.Leader leader) throws Abandoned {
        InetSocketAddress own = config.peers().get(config.self());
        Optional<String> other =
                leader.find(config.self())
                        .or(() ->
                                findRemovedByRepair(
                                        config.self(), storedMembers(), leader.changes()))
                        .map(Members.Member::address)
                        .filter(address ->
                                !address.equals(own.getHostString() + ":" + own.getPort()))
                        .filter(address -> !NetUtils.createSocketAddr(address).equals(own));
        if (other.isPresent()) {
            throw new Abandoned(
                    "the cluster's member %s has another address, %s"
                            .formatted(config.self(), other.get()));
        }
    }

    private String request(RemoteGroup.Leader leader, List<Members.Member> members) {
        var change =
                StoredPeers.change(
                        leader.reply().getConf().orElseThrow(), members, StoredPeers.CHANGE_STEP);
        try {
            group.admin().change(leader.peer(), change, config.timeouts().attempt());
            return "a membership change is in progress";
        } catch (IOException e) {
            return "the leader has not changed the members yet: " + e.getMessage();
        }
    }
}
