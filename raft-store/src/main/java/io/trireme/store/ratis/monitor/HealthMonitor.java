package io.trireme.store.ratis.monitor;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.stream.Collectors.toSet;

import io.trireme.store.health.Health;
import io.trireme.store.health.HealthMessage;
import io.trireme.store.health.HealthModel;
import io.trireme.store.health.Observation;
import io.trireme.store.health.Signal;
import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.config.StoreLimits;
import io.trireme.store.ratis.leader.LeaderHistory;
import io.trireme.store.ratis.leader.LeaderLoss;
import io.trireme.store.ratis.leader.OwnDivision;
import io.trireme.store.ratis.membership.GroupStatus;
import io.trireme.store.ratis.metrics.LogProgress;
import io.trireme.store.ratis.transport.PeerTls;
import io.trireme.store.watch.HealthFeed;

import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;

/** Runs a member's {@link HealthModel}, and starts an election when the leader is unhealthy. */
public final class HealthMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HealthMonitor.class);

    /**
     * Each such part of a round trip allows an entry in flight. Closer ones should share an entry.
     */
    private static final double ENTRY_SPACING_MILLIS = 2.5;

    private final String self;
    private final int depthMin;
    private final Duration heartbeatAgeMax;
    private final LogProgress log;
    private final LeaderHistory history;
    private final LeaderLoss leaderLoss;
    private final PeerProbes probes;
    private final DifferingPeers differing;
    private final HealthFeed feed;
    private final CarrierCanary canary = CarrierCanary.ofThisProcess();
    private final CountDownLatch closed = new CountDownLatch(1);

    /** Guarded by itself. */
    private final HealthModel model;

    private volatile HealthModel.Result result;
    private volatile long roundTripMillis;

    public HealthMonitor(
            StoreConfig config,
            PeerTls tls,
            LogProgress log,
            LeaderHistory history,
            LeaderLoss leaderLoss,
            DifferingPeers differing) {
        this.differing = differing;
        this.self = config.self();
        this.depthMin = config.limits().pipelineDepthMin();
        this.heartbeatAgeMax = config.timeouts().electionTimeoutMin();
        this.log = log;
        this.history = history;
        this.leaderLoss = leaderLoss;
        this.model = new HealthModel(self);

        this.result = new HealthModel.Result(Health.initial(self), Set.of());
        this.feed = new HealthFeed(result.health());
        this.probes = new PeerProbes(config, tls, model, feed, history::changed);
    }

    /** Uses a platform thread, because a stalled disk can block every virtual thread's carrier. */
    public void start(OwnDivision own, Consumer<Throwable> onFault) {
        Thread.ofPlatform()
                .daemon()
                .name("store-" + self + "-health")
                .start(() -> run(own, onFault));
    }

    public HealthFeed feed() {
        return feed;
    }

    /**
     * Whether a member must not lead, because its data differs, or it is unhealthy and a healthy
     * quorum exists.
     */
    public boolean excludes(String member) {
        return result.excluded().contains(member) || differing.excludes(member);
    }

    /**
     * How many entries may be in flight, by the round trip to a quorum
     * (docs/decisions/write-path.md).
     */
    public int pipelineDepth() {
        return Math.clamp(
                (long) (roundTripMillis / ENTRY_SPACING_MILLIS),
                depthMin,
                StoreLimits.PIPELINE_DEPTH_MAX);
    }

    /** Responds to a peer's probe. */
    public HealthMessage respond(HealthMessage request) throws IOException {
        return probes.respond(request);
    }

    private void run(OwnDivision own, Consumer<Throwable> onFault) {
        try {
            long last = System.nanoTime();
            while (!closed.await(HealthModel.STEP_MILLIS, MILLISECONDS)) {
                long now = System.nanoTime();
                long elapsedMillis = NANOSECONDS.toMillis(now - last);
                last = now;
                findRunning(own).ifPresent(division -> step(division, elapsedMillis));
            }
        } catch (InterruptedException | RuntimeException | Error e) {
            onFault.accept(e);
        }
    }

    private static Optional<RaftServer.Division> findRunning(OwnDivision own) {
        try {
            return Optional.of(own.get())
                    .filter(division -> division.getInfo().getLifeCycleState().isRunning());
        } catch (IOException e) {
            LOG.trace("the member is in no group yet, or stopping", e);
            return Optional.empty();
        }
    }

    private void step(RaftServer.Division division, long elapsedMillis) {
        RaftConfiguration members = division.getRaftConf();
        Observation seen = observe(division, members, elapsedMillis);
        Health before = feed.current();
        synchronized (model) {
            result = model.step(seen, elapsedMillis).withDiffering(differing.symptoms());
            roundTripMillis = model.shortestRoundTripMillis(seen);
        }
        feed.publish(result.health());
        for (RaftPeer peer : GroupStatus.peers(members)) {
            if (!peer.getId().equals(division.getId())) {
                probes.probe(peer.getId().toString(), peer.getAddress());
            }
        }
        if (feed.current().findOwn().isEmpty()) {
            seen.leader()
                    .filter(this::excludes)
                    .map(RaftPeerId::valueOf)
                    .ifPresent(leaderLoss::depose);
        }
        if (!before.unhealthy().keySet().equals(feed.current().unhealthy().keySet())) {
            history.changed();
            logChanges(before, feed.current());
        }
    }

    private Observation observe(
            RaftServer.Division division, RaftConfiguration members, long elapsedMillis) {
        Optional<String> leader =
                Optional.ofNullable(division.getInfo().getLeaderId()).map(RaftPeerId::toString);
        boolean inContact =
                history.findContactAge()
                        .filter(age -> age.compareTo(heartbeatAgeMax) < 0)
                        .isPresent();
        TermIndex applied = division.getStateMachine().getLastAppliedTermIndex();
        Map<Signal, Long> delays = new EnumMap<>(Signal.class);
        delays.put(Signal.DISK_STALL, log.stallMillis());
        delays.put(Signal.THREAD_STALL, canary.step(elapsedMillis));
        log.findSyncMillis().ifPresent(millis -> delays.put(Signal.DISK_LATENCY, millis));
        return new Observation(
                ids(GroupStatus.peers(members)),
                ids(members.getAllPeers()),
                leader,
                inContact && leader.filter(id -> !id.equals(self)).isPresent(),
                division.getRaftLog().getFlushIndex(),
                division.getRaftLog().getLastCommittedIndex(),
                applied == null ? -1 : applied.getIndex(),
                delays);
    }

    private static Set<String> ids(Collection<RaftPeer> peers) {
        return peers.stream().map(peer -> peer.getId().toString()).collect(toSet());
    }

    private static void logChanges(Health before, Health after) {
        for (var member : after.unhealthy().entrySet()) {
            if (!before.unhealthy().containsKey(member.getKey())) {
                LOG.atWarn()
                        .addKeyValue("member", member.getKey())
                        .addKeyValue("cause", member.getValue().cause())
                        .log("member is unhealthy");
            }
        }
        for (String member : before.unhealthy().keySet()) {
            if (!after.unhealthy().containsKey(member)) {
                LOG.atInfo().addKeyValue("member", member).log("member's symptom cleared");
            }
        }
    }

    @Override
    public void close() {
        closed.countDown();
        probes.close();
    }
}
