package io.trireme.store.ratis.history;

import io.trireme.store.Members.Member;
import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.history.HistoryExchange.Finding;
import io.trireme.store.ratis.history.HistoryExchange.Peer;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The findings that stop a member for good, in an operator's words. Pure. */
record StopReasons(StoreConfig config) {
    /** Of the findings about former members, only a recovery counts. */
    Optional<String> find(List<Member> members, List<Finding> findings) {
        List<String> forked =
                having(Peer.FORKED, findings).stream()
                        .filter(member -> members.contains(member) && !member.learner())
                        .map(Member::id)
                        .toList();
        long voters = members.stream().filter(member -> !member.learner()).count();
        return Stream.concat(
                        having(Peer.SURVIVOR, findings).stream(),
                        having(Peer.SUCCESSOR, findings).stream().filter(members::contains))
                .findFirst()
                .map(this::replaced)
                .or(() -> having(Peer.ORIGINAL, findings).stream().findFirst().map(this::cloned))
                .or(() ->
                        forked.size() > voters / 2
                                ? Optional.of(forked(String.join(" and ", forked)))
                                : Optional.empty());
    }

    private static List<Member> having(Peer peer, List<Finding> findings) {
        return findings.stream().filter(one -> one.peer() == peer).map(Finding::member).toList();
    }

    String forked(String others) {
        return ("the history of member %s differs from that of %s, as after servers are reverted to snapshots."
                        + " Its data in %s is kept, and may be the last copy of acknowledged writes."
                        + " To continue with this data, stop the other servers and run `trireme recover` here."
                        + " To continue with theirs, run `trireme leave --force` here and join again")
                .formatted(config.self(), others, config.dataFolder());
    }

    private String replaced(Member by) {
        return ("cluster %s was replaced by a recovery or restore, and the server at %s runs the new one."
                        + " The old data in %s is kept. Run `trireme leave --force` here, and join the new cluster")
                .formatted(config.clusterId(), by.address(), config.dataFolder());
    }

    private String cloned(Member original) {
        return ("this server is a clone of member %s, which was running at %s."
                        + " The data in %s is kept. Run `trireme leave --force` here, and join under another name")
                .formatted(config.self(), original.address(), config.dataFolder());
    }
}
