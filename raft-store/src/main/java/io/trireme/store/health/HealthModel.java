package io.trireme.store.health;

import io.trireme.store.health.HealthReport.Link;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * One member's health model. Each member evaluates only itself, against the others' reports. It
 * adopts their results for themselves, and adds the members that are silent. Not thread-safe.
 */
public final class HealthModel {
    /** The intended time between two calls of {@link #step}. */
    public static final long STEP_MILLIS = 250;

    /** Requests time out after a stall of this length, so it is reported even if all share it. */
    private static final long STALL_MILLIS_MAX = 10_000;

    private static final Set<Signal> LOCAL_STALLS =
            Set.of(Signal.DISK_STALL, Signal.APPLY_LAG, Signal.THREAD_STALL);

    /** Peers that refuse connections have probably exited, but a firewall can refuse too. */
    private static final long REFUSAL_MILLIS_MAX = 30_000;

    /** A new process shakes hands and responds slowly while its code is cold. */
    private static final long HANDSHAKE_GRACE_MILLIS = 5_000;

    private static final long WARM_UP_MILLIS = 30_000;

    /** If the healthy members elect no leader in this time, any member may lead for a while. */
    private static final long ELECTION_MILLIS_MAX = 6_000;

    private static final long SUSPENSION_MILLIS = 30_000;

    /** A leader that loses packets causes these delays on its followers. */
    private static final Set<Signal> LEADER_DELAYS =
            Set.of(Signal.REPLICATION_LAG, Signal.LEADER_SILENCE);

    /** Such a leader is normally replaced within this time. */
    private static final long TOLERANCE_MILLIS = 60_000;

    private static final long TOLERANCE_PAUSE_MILLIS = 180_000;

    /**
     * @param excluded the members whose entries and vote requests this member should reject
     */
    public record Result(Health health, Set<String> excluded) {
        /**
         * Adds the peers whose data differs. They cannot be relied on to report that themselves.
         */
        public Result withDiffering(Map<String, Symptom> peers) {
            var unhealthy = new TreeMap<>(health.unhealthy());
            unhealthy.putAll(peers);
            return new Result(
                    new Health(health.self(), unhealthy, health.othersCanServe(), health.stalled()),
                    excluded);
        }
    }

    private final String self;
    private final SortedMap<String, PeerState> peers = new TreeMap<>();
    private final OutlierDetector outliers = new OutlierDetector();
    private final IndexLag commitLag = new IndexLag();
    private final IndexLag applyLag = new IndexLag();
    private final IndexLag replicationLag = new IndexLag();
    private Optional<HealthReport> own = Optional.empty();
    private boolean caughtUp;
    private long ledAt;
    private long suspendedUntil;
    private long tolerantUntil = -TOLERANCE_PAUSE_MILLIS;

    /** The time since the start without this process' pauses, for which no peer is to blame. */
    private long now;

    public HealthModel(String self) {
        this.self = self;
    }

    public void probeSent(String peer) {
        findPeer(peer).ifPresent(state -> state.probeSent(now));
    }

    public void probeSucceeded(String peer, long roundTripMillis) {
        findPeer(peer).ifPresent(state -> state.probeSucceeded(roundTripMillis));
    }

    /**
     * @param rejected whether the peer's machine responded with an error, as when no process runs
     */
    public void probeFailed(String peer, boolean rejected) {
        findPeer(peer).ifPresent(state -> state.probeFailed(rejected));
    }

    /** Takes the reports of a probe or of its response. */
    public void received(String sender, List<HealthReport> reports) {
        for (HealthReport report : reports) {
            boolean relayed = !report.member().equals(sender);
            findPeer(report.member()).ifPresent(state -> state.received(report, relayed, now));
        }
    }

    /** The reports to send in a probe or in its response. */
    public List<HealthReport> reports() {
        List<HealthReport> reports = new ArrayList<>();
        own.ifPresent(reports::add);
        for (PeerState peer : peers.values()) {
            peer.findDirectReport(now)
                    .map(report -> report.withAge(report.ageMillis() + STEP_MILLIS))
                    .ifPresent(reports::add);
        }
        return reports;
    }

    /** Whether another member's probes of a peer fail. */
    public boolean othersCannotReach(String peer) {
        return peerReports().stream()
                .anyMatch(report -> report.linkTo(peer).silenceMillis() > 2 * STEP_MILLIS);
    }

    /** The shortest recent round trip to a quorum of the voters. */
    public long shortestRoundTripMillis(Observation seen) {
        return inBestQuorum(
                seen, id -> findPeer(id).map(PeerState::shortestRoundTripMillis).orElse(0L));
    }

    public Result step(Observation seen, long elapsedMillis) {
        long stepMillis = Math.min(elapsedMillis, 2 * STEP_MILLIS);
        now += stepMillis;
        seen.members().forEach(member -> peers.computeIfAbsent(member, _ -> new PeerState()));
        peers.keySet().removeIf(peer -> peer.equals(self) || !seen.members().contains(peer));

        List<HealthReport> reports = peerReports();
        Voters others = voters(seen, reports);
        Map<String, Link> links = new TreeMap<>();
        peers.forEach((id, peer) -> links.put(id, peer.link(now)));
        Map<Signal, Long> delays = measure(seen, reports, links, stepMillis);
        tolerateLossyLeader(delays, reports);

        Optional<Symptom> symptom = outliers.update(delays, others, !caughtUp, now);
        boolean othersCanServe = others.canReplace(Signal.isStalled(delays));
        if (symptom.isEmpty() && isCutOff(seen, delays)) {
            symptom = Optional.of(Signal.QUORUM_SILENCE.symptom(delays.get(Signal.QUORUM_SILENCE)));
            // Heartbeats are small, and may arrive where probes do not.
            othersCanServe = seen.follows();
        } else if (symptom.isEmpty()) {
            symptom = findLongStall(delays);
            // The member is no outlier, so the others have or just had the same stall.
            othersCanServe &= symptom.isEmpty();
        }
        var health =
                new Health(
                        self,
                        unhealthy(symptom),
                        othersCanServe,
                        findLongStall(delays).isPresent());
        own =
                Optional.of(
                        new HealthReport(
                                self,
                                0,
                                seen.committed(),
                                delays,
                                links,
                                symptom,
                                health.shouldYield()));
        return new Result(health, excluded(seen));
    }

    private static Voters voters(Observation seen, List<HealthReport> reports) {
        return new Voters(
                reports.stream().filter(one -> seen.voters().contains(one.member())).toList(),
                seen.quorum());
    }

    private Map<Signal, Long> measure(
            Observation seen,
            List<HealthReport> reports,
            Map<String, Link> links,
            long stepMillis) {
        Map<Signal, Long> delays = new EnumMap<>(Signal.class);
        for (var delay : seen.delays().entrySet()) {
            Signal signal = delay.getKey();
            long before = own.map(report -> report.delays().get(signal)).orElse(0L);
            long max = signal.type == Signal.Type.STALL ? before + stepMillis : Long.MAX_VALUE;
            delays.put(signal, Math.min(delay.getValue(), max));
        }
        // The target is the next entry, so that a leader with a long queue is not stalled.
        long next =
                seen.leader().filter(self::equals).isPresent()
                        ? Math.min(seen.synced(), seen.committed() + 1)
                        : -1;
        delays.put(
                Signal.COMMIT_STALL,
                commitLag.update(next, next < 0 ? Long.MAX_VALUE : seen.committed(), now));
        long committed = reports.stream().mapToLong(HealthReport::committed).max().orElse(-1);
        caughtUp |= now >= WARM_UP_MILLIS || (committed >= 0 && seen.applied() >= committed);
        delays.put(Signal.APPLY_LAG, applyLag.update(seen.committed(), seen.applied(), now));
        long has = reports.isEmpty() ? Long.MAX_VALUE : Math.max(seen.committed(), seen.applied());
        delays.put(Signal.REPLICATION_LAG, replicationLag.update(committed, has, now));
        if (now >= HANDSHAKE_GRACE_MILLIS) {
            delays.put(Signal.QUORUM_SILENCE, toQuorum(seen, links, Link::silenceMillis));
            delays.put(
                    Signal.LEADER_SILENCE,
                    seen.leader()
                            .filter(this::hasGoodNetwork)
                            .map(links::get)
                            .orElse(Link.UNKNOWN)
                            .silenceMillis());
        }
        if (now >= WARM_UP_MILLIS) {
            delays.put(Signal.ROUND_TRIP, toQuorum(seen, links, Link::roundTripMillis));
            // Only its own probes count: the peers' are also late after each of its GC pauses.
            delays.put(
                    Signal.LATE_PROBES,
                    inBestQuorum(seen, id -> findPeer(id).map(PeerState::latePercent).orElse(0L)));
        }
        return delays;
    }

    /**
     * Leaves out the delays that a leader's packet loss may have caused, for a limited time. Only
     * healthy followers replace a leader, so it would stay if they blamed themselves. Any lossy
     * peer counts, because a follower that misses heartbeats knows no leader.
     */
    private void tolerateLossyLeader(Map<Signal, Long> delays, List<HealthReport> reports) {
        List<Signal> exceeded =
                LEADER_DELAYS.stream()
                        .filter(signal -> delays.getOrDefault(signal, 0L) >= signal.limitMillis)
                        .toList();
        if (!exceeded.isEmpty()
                && now >= tolerantUntil + TOLERANCE_PAUSE_MILLIS
                && reports.stream().anyMatch(report -> losesMorePackets(report.delays(), delays))) {
            tolerantUntil = now + TOLERANCE_MILLIS;
        }
        if (now < tolerantUntil) {
            // A zero would be evidence against another follower that is just as far behind.
            exceeded.forEach(delays::remove);
        }
    }

    /** The share of late probes rises slowly, so half of its limit is taken as an early sign. */
    private static boolean losesMorePackets(Map<Signal, Long> theirs, Map<Signal, Long> own) {
        Signal signal = Signal.LATE_PROBES;
        long percent = theirs.getOrDefault(signal, 0L);
        return percent >= signal.limitMillis / 2
                && own.containsKey(signal)
                && percent >= signal.type.factor * own.get(signal);
    }

    /** The worst link in the best quorum, where a link counts by its worse direction. */
    private long toQuorum(Observation seen, Map<String, Link> links, ToLongFunction<Link> delay) {
        return inBestQuorum(
                seen,
                voter ->
                        Math.max(
                                delay.applyAsLong(links.getOrDefault(voter, Link.UNKNOWN)),
                                delay.applyAsLong(linkFrom(voter))));
    }

    /** The highest value in the quorum of voters with the lowest ones. */
    private static long inBestQuorum(Observation seen, ToLongFunction<String> value) {
        return seen.voters().stream()
                .mapToLong(value)
                .sorted()
                .skip(seen.quorum() - 1L)
                .findFirst()
                .orElse(0);
    }

    /**
     * Followers that blamed themselves for a leader that no quorum reaches could never replace it.
     */
    private boolean hasGoodNetwork(String member) {
        return findReport(member)
                .filter(report ->
                        Stream.of(Signal.ROUND_TRIP, Signal.QUORUM_SILENCE)
                                .allMatch(signal ->
                                        report.delays().getOrDefault(signal, 0L)
                                                < signal.limitMillis))
                .isPresent();
    }

    private Link linkFrom(String member) {
        return findReport(member).map(report -> report.linkTo(self)).orElse(Link.UNKNOWN);
    }

    /** Whether the silent voters could be a quorum that goes on without this member. */
    private boolean isCutOff(Observation seen, Map<Signal, Long> delays) {
        boolean refusedTooLong =
                delays.getOrDefault(Signal.QUORUM_SILENCE, 0L) >= REFUSAL_MILLIS_MAX;
        return seen.voters().stream()
                        .filter(id -> !id.equals(self))
                        .filter(id -> isSilent(id) || (refusedTooLong && findReport(id).isEmpty()))
                        .count()
                >= seen.quorum();
    }

    private boolean isSilent(String member) {
        return now >= HANDSHAKE_GRACE_MILLIS
                && findPeer(member).filter(peer -> peer.isSilent(now)).isPresent();
    }

    /** The remaining signals also grow when the other members are down. */
    private static Optional<Symptom> findLongStall(Map<Signal, Long> delays) {
        return delays.entrySet().stream()
                .filter(delay -> LOCAL_STALLS.contains(delay.getKey()))
                .filter(delay -> delay.getValue() >= STALL_MILLIS_MAX)
                .map(delay -> delay.getKey().symptom(delay.getValue()))
                .findFirst();
    }

    private SortedMap<String, Symptom> unhealthy(Optional<Symptom> ownSymptom) {
        SortedMap<String, Symptom> unhealthy = new TreeMap<>();
        ownSymptom.ifPresent(symptom -> unhealthy.put(self, symptom));
        for (var entry : peers.entrySet()) {
            String id = entry.getKey();
            PeerState peer = entry.getValue();
            peer.findReport(now)
                    .flatMap(HealthReport::symptom)
                    .ifPresent(symptom -> unhealthy.put(id, symptom));
            // An unhealthy member may itself be the reason for the silence.
            if (ownSymptom.isEmpty() && isSilent(id)) {
                String silence = Signal.text(peer.link(now).silenceMillis());
                String cause = "it has not responded to its peers for " + silence;
                unhealthy.put(id, new Symptom(Symptom.Kind.NETWORK, cause));
            }
        }
        return unhealthy;
    }

    private Set<String> excluded(Observation seen) {
        Set<String> excluded = new TreeSet<>();
        Voters all = voters(seen, Stream.concat(own.stream(), peerReports().stream()).toList());
        if (all.canReplace(true) && now >= suspendedUntil) {
            // One broken link must not exclude a peer, so the other members must miss it too.
            peers.keySet().stream()
                    .filter(peer -> isSilent(peer) && othersCannotReach(peer))
                    .forEach(excluded::add);
            peerReports().stream()
                    .filter(one -> one.yields() && all.canReplace(Signal.isStalled(one.delays())))
                    .forEach(report -> excluded.add(report.member()));
        }
        if (excluded.isEmpty() || seen.leader().filter(id -> !excluded.contains(id)).isPresent()) {
            ledAt = now;
        } else if (now - ledAt >= ELECTION_MILLIS_MAX) {
            suspendedUntil = now + SUSPENSION_MILLIS;
        }
        return excluded;
    }

    private List<HealthReport> peerReports() {
        return peers.values().stream().flatMap(peer -> peer.findReport(now).stream()).toList();
    }

    private Optional<HealthReport> findReport(String member) {
        return findPeer(member).flatMap(peer -> peer.findReport(now));
    }

    private Optional<PeerState> findPeer(String member) {
        return Optional.ofNullable(peers.get(member));
    }
}
