package io.trireme.store.ratis.rpc;

import io.trireme.store.ClusterVersion;
import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.history.HistoryGuard;
import io.trireme.store.ratis.leader.Followers;
import io.trireme.store.ratis.leader.GroupCommit;
import io.trireme.store.ratis.leader.LeaderHistory;
import io.trireme.store.ratis.leader.LeaderLoss;
import io.trireme.store.ratis.leader.LeaderSignal;
import io.trireme.store.ratis.membership.MemberChangeGuard;
import io.trireme.store.ratis.membership.PeerReports;
import io.trireme.store.ratis.membership.PeerVersions;
import io.trireme.store.ratis.metrics.StoreMetrics;
import io.trireme.store.ratis.monitor.HealthMonitor;
import io.trireme.store.ratis.transport.PeerClient;
import io.trireme.store.ratis.transport.PeerProtocol;
import io.trireme.store.ratis.transport.PeerTls;

import org.apache.ratis.conf.Parameters;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * The parts of a member that have to do with calls of other members, or to them. Ratis makes its
 * transport by name, so they reach that as {@link #parameters}.
 *
 * @param joining set while Ratis adds this member to its group
 */
public record RpcParts(
        StoreConfig config,
        PeerTls tls,
        PeerClient peers,
        Followers followers,
        LeaderSignal signal,
        LeaderLoss leaderLoss,
        GroupCommit commits,
        MemberChangeGuard changes,
        PeerVersions versions,
        PeerReports reports,
        LeaderHistory history,
        HealthMonitor monitor,
        HistoryGuard histories,
        AtomicBoolean joining,
        StoreMetrics metrics) {
    private static final String KEY = RpcParts.class.getName();

    /**
     * @param founder whether the member founded its cluster
     * @throws io.trireme.store.ratis.files.MemberStartException if the files for TLS cannot be used
     */
    public static RpcParts of(
            StoreConfig config,
            StoreMetrics metrics,
            Supplier<ClusterVersion> version,
            boolean founder,
            HistoryGuard histories) {
        var signal = new LeaderSignal();
        var history = new LeaderHistory();
        PeerTls tls = PeerTls.read(config);
        var peers = new PeerClient(tls, config);
        var versions = new PeerVersions(config, peers, version, founder);
        var leaderLoss = new LeaderLoss(config, signal, history);
        var monitor =
                new HealthMonitor(
                        config,
                        tls,
                        metrics.logProgress(),
                        history,
                        leaderLoss,
                        histories.differing());
        return new RpcParts(
                config,
                tls,
                peers,
                new Followers(config.timeouts().electionTimeoutMin()),
                signal,
                leaderLoss,
                new GroupCommit(
                        PeerProtocol.groupId(config),
                        config.limits(),
                        monitor::pipelineDepth,
                        config.timeouts()),
                new MemberChangeGuard(versions),
                versions,
                new PeerReports(config, tls, version),
                history,
                monitor,
                histories,
                new AtomicBoolean(),
                metrics);
    }

    public Parameters parameters() {
        var parameters = new Parameters();
        parameters.put(KEY, this, RpcParts.class);
        return parameters;
    }

    static RpcParts in(Parameters parameters) {
        return parameters.getNonNull(KEY, RpcParts.class);
    }
}
