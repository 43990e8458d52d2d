package io.trireme.deploy.life.raft;

import com.codahale.metrics.MetricRegistry;
import com.google.common.base.Throwables;

import io.trireme.deploy.life.ServerProcess;
import io.trireme.deploy.life.Stores;
import io.trireme.deploy.life.runtime.Scheduler;
import io.trireme.operations.address.Membership;
import io.trireme.operations.recovery.Founding;
import io.trireme.operations.recovery.KnownPeers;
import io.trireme.operations.status.StoreReadiness;
import io.trireme.protection.timeline.Timeline;
import io.trireme.store.core.Invariant;
import io.trireme.store.health.Health;
import io.trireme.store.ratis.RatisStore;
import io.trireme.store.ratis.files.DiskFullException;
import io.trireme.store.ratis.files.MemberStartException;
import io.trireme.store.ratis.files.RepairableFault;

/** Each server's real store, and the exit of the server if that fails. */
public record RaftStores() implements Stores {
    @Override
    public RatisStore open(ServerProcess server) {
        try {
            RatisStore store = new Founding(server.config()).openStore(new MetricRegistry());
            var _ =
                    store.fault()
                            .thenAccept(fault -> {
                                if (RepairableFault.isLostData(fault)) {
                                    server.reopen();
                                } else {
                                    exit(server, fault);
                                }
                            });
            return store;
        } catch (RuntimeException e) {
            exit(server, e);
            throw e;
        }
    }

    private static void exit(ServerProcess server, Throwable fault) {
        if (!server.process().isAlive()) {
            return;
        }
        if (Throwables.getRootCause(fault).getClass().getPackageName().equals("java.lang")
                || fault instanceof Invariant.BrokenInvariantException) {
            Scheduler.current().fail(fault);
        }
        server.machine()
                .serverUnit()
                .fail(
                        fault,
                        fault instanceof MemberStartException
                                || fault instanceof DiskFullException
                                || RepairableFault.isDamagedState(fault));
    }

    @Override
    public void start(ServerProcess server) {
        server.whenReady(() -> {
            server.own(
                    Membership.startRecordingOwnAddress(server.config(), server.store().members()));
            server.own(new KnownPeers(server.config()).follow(server.store().members()));
            server.own(
                    new Timeline(server.store(), server.config().clusterId())
                            .startRecordingAncestors());
        });
    }

    @Override
    public boolean isReady(ServerProcess server) {
        return server.store().status().appliedIndex() >= 0
                && new StoreReadiness(server.store(), () -> Health.initial(server.name()))
                        .checks().values().stream().allMatch(String::isEmpty);
    }
}
