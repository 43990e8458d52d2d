package io.trireme.store.ratis.history;

import com.google.common.util.concurrent.Futures;

import io.trireme.store.HistoryPoint.Match;
import io.trireme.store.Members.Member;
import io.trireme.store.StoreException;
import io.trireme.store.StoreHistory;
import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.files.DataFolder;
import io.trireme.store.ratis.transport.Calls;
import io.trireme.store.ratis.transport.HistoryMessage;
import io.trireme.store.ratis.transport.PeerClient;

import org.apache.ratis.protocol.exceptions.TimeoutIOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;

/** Both ends of {@link Calls#HISTORY}. Only the member that is further ahead can find a fork. */
final class HistoryExchange {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryExchange.class);
    private static final Duration NOTICE_LIMIT = Duration.ofMillis(500);

    private final StoreConfig config;
    private final DataFolder folder;
    private final StoreHistory own;
    private final List<String> recovered;
    private final String run = UUID.randomUUID().toString();

    /** The server at a member's address, compared with this one. */
    enum Peer {
        /** This member has applied all that the peer has. */
        CONTAINED,
        /** The peer has applied all that this member has, and more. */
        AHEAD,
        FORKED,
        /** The peer's cluster was restored or recovered from this one. */
        SUCCESSOR,
        /** A successor that was recovered on this peer, which found no leader of this cluster. */
        SURVIVOR,
        /** Another process runs as this member. */
        ORIGINAL,
        UNKNOWN,
        SILENT
    }

    record Finding(Member member, Peer peer) {}

    HistoryExchange(StoreConfig config, DataFolder folder, StoreHistory own) {
        this.folder = folder;
        this.config = config;
        this.own = own;
        this.recovered = folder.record().replacedClusterIds();
    }

    HistoryMessage respond(HistoryMessage request) {
        return message(isOwnCluster(request) ? match(request) : Match.UNKNOWN);
    }

    boolean isOwnCluster(HistoryMessage message) {
        return message.cluster().equals(config.clusterId());
    }

    static boolean isFork(Match match) {
        return match == Match.FORKED || match == Match.UNRELATED;
    }

    Peer ask(PeerClient client, String id, String address, Duration limit) throws IOException {
        HistoryMessage reply = client.call(address, Calls.HISTORY, message(Match.UNKNOWN), limit);
        Peer peer = judge(id, reply);
        if (peer == Peer.FORKED && !isFork(reply.match())) {
            tellOfFork(client, address);
        }
        return peer;
    }

    private Peer judge(String id, HistoryMessage reply) {
        if (!isOwnCluster(reply)) {
            if (!reply.ancestors().contains(config.clusterId())
                    || own.ancestors().contains(reply.cluster())) {
                return Peer.UNKNOWN;
            }
            return reply.recovered().contains(config.clusterId()) ? Peer.SURVIVOR : Peer.SUCCESSOR;
        }
        if (!reply.sender().equals(id) || reply.run().equals(run)) {
            return Peer.UNKNOWN;
        }
        if (id.equals(config.self())) {
            return Peer.ORIGINAL;
        }
        Match match = match(reply);
        if (isFork(match) || isFork(reply.match())) {
            return Peer.FORKED;
        }
        if (match == Match.CONTAINED) {
            return Peer.CONTAINED;
        }
        return match == Match.NOT_REACHED && reply.match() == Match.CONTAINED
                ? Peer.AHEAD
                : Peer.UNKNOWN;
    }

    /** Lets a peer report this member, which may stop before the peer asks it. */
    void tellOfFork(PeerClient client, String address) {
        try {
            var _ = client.call(address, Calls.HISTORY, message(Match.FORKED), NOTICE_LIMIT);
        } catch (IOException e) {
            LOG.atDebug()
                    .addKeyValue("peer", address)
                    .setCause(e)
                    .log("peer was not told of a fork");
        }
    }

    /** Asks in parallel, also at this member's recorded address if it listens elsewhere. */
    List<Finding> askAll(PeerClient client, List<Member> members) throws InterruptedException {
        InetSocketAddress bind = config.peers().get(config.self());
        String address = bind.getHostString() + ":" + bind.getPort();
        var calls =
                members.stream()
                        .filter(member -> !member.address().equals(address))
                        .<Callable<Optional<Finding>>>map(member -> () -> find(client, member))
                        .toList();
        if (calls.isEmpty() || isNew()) {
            return List.of();
        }
        try (var threads =
                Executors.newThreadPerTaskExecutor(
                        Thread.ofVirtual().name("store-" + config.self() + "-compare").factory())) {
            return threads.invokeAll(calls).stream()
                    .map(Futures::getUnchecked)
                    .flatMap(Optional::stream)
                    .toList();
        }
    }

    /** A crash can leave a member with a log but with empty rows, and it could still vote. */
    private boolean isNew() {
        return own.current().entries() == 0 && !folder.record().isEnrolled();
    }

    private Optional<Finding> find(PeerClient client, Member member) {
        try {
            return Optional.of(
                    new Finding(
                            member,
                            ask(
                                    client,
                                    member.id(),
                                    member.address(),
                                    config.timeouts().attempt())));
        } catch (TimeoutIOException _) {
            return Optional.of(new Finding(member, Peer.SILENT));
        } catch (IOException | StoreException.Unavailable e) {
            LOG.atDebug()
                    .addKeyValue("peer", member.id())
                    .setCause(e)
                    .log("histories were not compared");
            return Optional.empty();
        }
    }

    /** A member without entries may be empty beside a restored one, and has nothing to lose. */
    private Match match(HistoryMessage message) {
        return message.point().entries() == 0 ? Match.CONTAINED : own.match(message.point());
    }

    private HistoryMessage message(Match match) {
        return new HistoryMessage(
                config.clusterId(),
                own.ancestors(),
                config.self(),
                run,
                own.current(),
                match,
                recovered);
    }
}
