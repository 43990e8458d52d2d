package io.trireme.operations.recovery;

import io.trireme.config.ServerConfig;
import io.trireme.config.admin.Endpoint;
import io.trireme.config.admin.RejectedException;
import io.trireme.config.store.StoreSettings;
import io.trireme.operations.address.Membership;
import io.trireme.operations.status.ClusterStatus;
import io.trireme.operations.status.ServerStatus;
import io.trireme.operations.status.StatusReader;
import io.trireme.store.Members;
import io.trireme.store.ratis.membership.LogEnd;
import io.trireme.store.ratis.membership.MemberAddresses;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;

/**
 * The part of a cluster that one server's machine can still reach.
 *
 * @param logs of the members that respond, which may include this one
 * @param leader a server that leads a quorum, also under another cluster id
 * @param lastQuorum the last sign of a working cluster that a responding server has seen
 */
public record Survivors(
        String self,
        List<Members.Member> members,
        SortedMap<String, LogEnd> logs,
        Optional<String> leader,
        Optional<Instant> lastQuorum) {

    /** Asks the API port and the peer port of every member at once. */
    public static Survivors find(ServerConfig config, Instant now)
            throws IOException, InterruptedException {
        List<Members.Member> members = Membership.known(config);
        var servers =
                Membership.discovery(
                        config, Endpoint.adminTls(config.pkiDir()), StatusReader.TIMEOUT);
        try (var peers = new MemberAddresses(StoreSettings.of(config), members);
                var reader = StatusReader.of(servers, StatusReader.TIMEOUT);
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var logs = new ConcurrentSkipListMap<String, LogEnd>();
            var calls =
                    members.stream()
                            .map(Members.Member::id)
                            .map(name ->
                                    CompletableFuture.runAsync(
                                            () ->
                                                    peers.findLogEnd(name)
                                                            .ifPresent(end -> logs.put(name, end)),
                                            threads))
                            .toList();
            ClusterStatus status = reader.read();
            calls.forEach(CompletableFuture::join);
            return new Survivors(
                    config.name(),
                    members,
                    logs,
                    status.raftLeader().map(ServerStatus::name),
                    status.asOf(now));
        }
    }

    /** The names of the other members. */
    public List<String> others() {
        return members.stream()
                .map(Members.Member::id)
                .filter(name -> !name.equals(self))
                .sorted()
                .toList();
    }

    /**
     * @throws RejectedException if the cluster has a quorum, or would have one with this server
     */
    public void requireNoQuorum() {
        if (leader.isPresent()
                && (leader.get().equals(self)
                        || (logs.containsKey(self) && logs.containsKey(leader.get())))) {
            throw rejection(
                    "the cluster has a quorum, led by " + leader.get(),
                    "`trireme status` says how to replace a lost server, and `trireme token create --server` prints a join command");
        }
        if (leader.isPresent()) {
            throw rejection(
                    leader.get() + " leads a working cluster",
                    "Start this server. If it cannot start, run `trireme leave --force` here, and then the command that `trireme token create --server` prints there. To keep this server's data instead, stop the other servers first");
        }
        List<String> voters =
                members.stream()
                        .filter(member -> !member.learner())
                        .map(Members.Member::id)
                        .toList();
        List<String> available =
                voters.stream()
                        .filter(name -> name.equals(self) || logs.containsKey(name))
                        .sorted()
                        .toList();
        if (2 * available.size() > voters.size() && !available.equals(List.of(self))) {
            throw rejection(
                    String.join(", ", available) + " are enough for a quorum",
                    "Start them all, and see `trireme status`. If one cannot start, stop it and recover on another");
        }
    }

    /**
     * @throws RejectedException if a member with a more recent log responds, or the own log is
     *     empty
     */
    public void requireNoneAheadOf(LogEnd own) {
        var best =
                logs.entrySet().stream()
                        .filter(log -> !log.getKey().equals(self))
                        .max(Map.Entry.comparingByValue());
        if (best.isPresent() && best.get().getValue().compareTo(own) > 0) {
            throw rejection(
                    "%s has newer data: its log ends with %s, and this server's with %s"
                            .formatted(best.get().getKey(), best.get().getValue(), own),
                    "Run `trireme recover` on " + best.get().getKey());
        }
        if (own.index() < 0) {
            throw rejection(
                    self + " has not received any of the cluster's data",
                    "Run `trireme recover` on another server, or restore a backup");
        }
    }

    private static RejectedException rejection(String reason, String remedy) {
        return new RejectedException(reason + ", so nothing was changed. " + remedy);
    }
}
