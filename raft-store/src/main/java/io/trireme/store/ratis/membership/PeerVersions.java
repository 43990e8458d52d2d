package io.trireme.store.ratis.membership;

import io.trireme.store.ClusterVersion;
import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.transport.Calls;
import io.trireme.store.ratis.transport.MemberVersion;
import io.trireme.store.ratis.transport.PeerClient;

import org.apache.ratis.protocol.exceptions.ReconfigurationTimeoutException;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Reports this member's supported cluster versions, and asks other servers for theirs. */
public final class PeerVersions {
    private final StoreConfig config;
    private final PeerClient peers;
    private final Supplier<ClusterVersion> cluster;
    private final boolean founder;
    private final long startedNanos = System.nanoTime();
    private volatile BooleanSupplier trial = () -> false;

    /**
     * @param founder see {@link MemberVersion#founder}
     */
    public PeerVersions(
            StoreConfig config,
            PeerClient peers,
            Supplier<ClusterVersion> cluster,
            boolean founder) {
        this.config = config;
        this.peers = peers;
        this.cluster = cluster;
        this.founder = founder;
    }

    /**
     * This member's report.
     *
     * @param addressee the member that the caller expects here
     */
    public MemberVersion report(String addressee) throws IOException {
        if (!addressee.equals(config.self())) {
            throw new IOException("this is member %s, not %s".formatted(config.self(), addressee));
        }
        Duration uptime = Duration.ofNanos(System.nanoTime() - startedNanos);
        boolean settled =
                config.upkeep().versionDelay().filter(d -> uptime.compareTo(d) >= 0).isPresent();
        return new MemberVersion(
                ClusterVersion.OLDEST,
                ClusterVersion.CURRENT,
                settled,
                founder,
                trial.getAsBoolean());
    }

    /** See {@link MemberVersion#trial}. */
    public void reportTrialWhile(BooleanSupplier condition) {
        trial = condition;
    }

    /** Asks once. */
    public MemberVersion ask(String id, String address) throws IOException {
        return id.equals(config.self())
                ? report(id)
                : peers.call(address, Calls.VERSION, id, config.timeouts().attempt());
    }

    /**
     * Why a server cannot become a member; empty if its build fits the cluster.
     *
     * @throws ReconfigurationTimeoutException if it does not respond, as Ratis reports that
     */
    Optional<String> findMismatch(String id, String address) throws IOException {
        MemberVersion version;
        try {
            version = ask(id, address);
        } catch (IOException e) {
            var silent = new ReconfigurationTimeoutException(id + " did not report its version");
            silent.addSuppressed(e);
            throw silent;
        }
        return version.findMismatch(cluster.get())
                .map(why -> "%s at %s is %s".formatted(id, address, why));
    }
}
