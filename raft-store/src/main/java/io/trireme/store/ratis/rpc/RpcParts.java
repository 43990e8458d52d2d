package io.trireme.store.ratis.rpc;

import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.files.MemberStartException;
import io.trireme.store.ratis.leader.Followers;
import io.trireme.store.ratis.leader.GroupCommit;
import io.trireme.store.ratis.leader.LeaderLoss;
import io.trireme.store.ratis.leader.LeaderSignal;
import io.trireme.store.ratis.membership.MemberChangeGuard;
import io.trireme.store.ratis.metrics.StoreMetrics;
import io.trireme.store.ratis.transport.PeerClient;
import io.trireme.store.ratis.transport.PeerTls;

import org.apache.ratis.conf.Parameters;

import javax.net.ssl.SSLException;

/**
 * The parts of a member that have to do with calls of other members, or to them. Ratis makes its
 * transport by name, so they reach that as {@link #parameters}.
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
        StoreMetrics metrics) {
    private static final String KEY = RpcParts.class.getName();

    /**
     * @throws MemberStartException if the files for TLS cannot be used
     */
    public static RpcParts of(StoreConfig config, StoreMetrics metrics) {
        var signal = new LeaderSignal();
        PeerTls tls = readTls(config);
        return new RpcParts(
                config,
                tls,
                new PeerClient(tls, RaftSettings.messageBytesMax(config.limits())),
                new Followers(config.timeouts().electionTimeoutMin()),
                signal,
                new LeaderLoss(config, signal),
                new GroupCommit(
                        RaftSettings.groupId(config),
                        config.limits(),
                        config.timeouts().attempt().toMillis()),
                new MemberChangeGuard(),
                metrics);
    }

    private static PeerTls readTls(StoreConfig config) {
        try {
            return PeerTls.read(config.tls());
        } catch (SSLException e) {
            throw new MemberStartException(
                    "member %s cannot use its certificate: %s"
                            .formatted(config.self(), e.getMessage()),
                    e);
        }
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
