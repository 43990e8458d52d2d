package io.trireme.operations.status;

import io.trireme.apiserver.ObjectReader;
import io.trireme.apiserver.registry.object.FenceTokens;
import io.trireme.config.HostPort;
import io.trireme.operations.status.ReportExchange.Cursor;
import io.trireme.store.Bytes;
import io.trireme.store.Members.Member;
import io.trireme.store.Revision;
import io.trireme.store.StoreException;
import io.trireme.store.StoreStatus;
import io.trireme.store.ratis.RatisStore;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import tools.jackson.databind.node.ObjectNode;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Assembles views from this server's memory and its peers' reports, and responds to their polls.
 */
final class ClusterObserver implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ClusterObserver.class);

    /** A younger report is not requested again, however many clients ask. */
    static final Duration FRESH = Duration.ofMillis(300);

    private final RatisStore store;
    private final OwnReport own;
    private final Function<Member, Optional<HostPort>> apis;
    private final InstantSource clock;
    private final long process;
    private final EventLog events = new EventLog();
    private final PeerPoller peers;
    private final ElectedLeases elected;
    private final LeaseTracker leases;
    private final FenceTokens tokens;
    private final ObjectReader objects;
    private final NodeCounter nodes;
    private final Runnable onChange;

    private volatile NodeLossCheck nodeLoss = _ -> Optional.empty();
    private Optional<AutoCloseable> subscription = Optional.empty();

    /** The resource versions of the Leases when they were last read. Guarded by this. */
    private Map<String, Revision> leaseVersions = Map.of();

    /**
     * @param onChange runs when a view may have a new outline; it must not block
     */
    ClusterObserver(ClusterMonitor.Parts parts, Runnable onChange) {
        this.store = parts.store();
        this.own = parts.own();
        this.apis = parts.apis();
        this.clock = parts.clock();
        this.objects = parts.objects();
        this.process = parts.random().nextLong();
        this.onChange = onChange;
        this.peers = new PeerPoller(store.status().self(), store.reports(), events, onChange);
        this.elected = new ElectedLeases(objects);
        this.leases = new LeaseTracker(clock.instant());
        this.tokens = new FenceTokens(store);
        this.nodes = new NodeCounter(objects);
    }

    void start() {
        store.leaderHistory().onChange(onChange);
        store.reports().serve(this::report);
        subscription = Optional.of(objects.onChange(ElectedLeases.LEASES, this::readLeases));
        readLeases();
    }

    /**
     * Runs on the watch cache's thread, since a released Lease is taken within milliseconds. The
     * heartbeats of nodes cost it two lookups.
     */
    private synchronized void readLeases() {
        var versions = elected.versions();
        if (versions.equals(leaseVersions)) {
            return;
        }
        try {
            var present = elected.byRole();
            leases.retain(present.keySet());
            present.forEach((role, lease) -> {
                if (leases.observe(
                        role,
                        lease,
                        versions.getOrDefault(role, Revision.ZERO),
                        clock.instant(),
                        System.nanoTime())) {
                    onChange.run();
                }
            });
            leaseVersions = versions;
        } catch (StoreException e) {
            log.atDebug().setCause(e).log("cannot read the Leases");
        }
    }

    private Bytes report(Bytes request) {
        Cursor cursor = ReportExchange.decode(request, Cursor.class);
        long after = cursor.process() == process ? cursor.event() : 0;
        var recent = events.after(after);
        return ReportExchange.encode(
                new ReportExchange.Reply(
                        own.of(store.status()),
                        List.copyOf(recent.values()),
                        new Cursor(process, recent.isEmpty() ? after : recent.lastKey())));
    }

    HealthFindings health() {
        return own.health();
    }

    EventLog events() {
        return events;
    }

    /** Starts to poll all peers. */
    void poll() {
        peers.poll(store.members().all(), Duration.ZERO);
    }

    /** Polls the peers whose reports are not fresh, and waits a bounded time for them. */
    void refresh(Duration limit) throws InterruptedException {
        peers.poll(store.members().all(), FRESH);
        peers.await(limit);
    }

    ClusterView view() {
        StoreStatus status = store.status();
        var self = Optional.of(own.of(status));
        List<ServerView> servers =
                store.members().all().stream()
                        .map(member ->
                                member.id().equals(status.self())
                                        ? new ServerView(
                                                member,
                                                ServerView.Contact.REACHABLE,
                                                "",
                                                self,
                                                Optional.of(Duration.ZERO))
                                        : peers.view(member))
                        .toList();
        List<LeaseView> held = leases();
        return new ClusterView(
                clock.instant(),
                System.nanoTime(),
                status,
                store.leaderHistory().findContactAge(),
                servers,
                held);
    }

    List<LeaseView> leases() {
        return leases.views(this::findToken, System.nanoTime());
    }

    void checkNodeLossWith(NodeLossCheck check) {
        nodeLoss = check;
    }

    /**
     * @param limit how long to wait for a newer check of the nodes, if level 5 needs nothing else
     */
    ObjectNode document(ClusterView view, Duration limit) throws InterruptedException {
        NodeCounts counts = nodes.counts();
        boolean decisive =
                HaLevels.of(HaLevels.Facts.of(view, counts, own.isLocal())).reached()
                        >= HaLevels.MACHINE_LOSS;
        return new ClusterDocument(
                        view,
                        store.clusterVersion(),
                        store.space(),
                        counts,
                        decisive ? nodeLoss.findNeed(limit) : Optional.empty(),
                        view.store()
                                .leader()
                                .flatMap(_ -> events.findElection(view.store().term())),
                        member -> apis.apply(member).map(api -> "https://" + api),
                        own.isLocal(),
                        own.commandOptions())
                .toJson(own.sources());
    }

    /** A member that is starting or stopping has none to read, and the rest is worth reporting. */
    private Optional<Revision> findToken(String lease) {
        try {
            return tokens.find(ElectedLeases.NAMESPACE, lease);
        } catch (StoreException e) {
            log.atDebug().addKeyValue("lease", lease).setCause(e).log("token cannot be read");
            return Optional.empty();
        }
    }

    /** Peers get reports until the store closes, so that their last one is complete. */
    @Override
    public void close() {
        subscription.ifPresent(ClusterMonitor::unsubscribe);
        nodes.close();
    }
}
