package io.trireme.chaos.levels;

import io.trireme.chaos.scenario.Loss;
import io.trireme.chaos.scenario.Scenario;
import io.trireme.chaos.targets.Role;

import java.util.List;
import java.util.Optional;

/** The catalogue of scenarios. */
public final class Scenarios {
    /** The only scenario that can start on a cluster of an older release. */
    public static final String UPGRADE = "upgrade";

    /** The only scenario that can use a StorageClass. */
    public static final String STATEFUL_FAILOVER = "stateful-failover";

    private Scenarios() {}

    /** In the order in which they run, the lowest level first and those without one last. */
    public static List<Scenario> all() {
        return all(Optional.empty());
    }

    /** As {@link #all()}, with a class for the volume of {@link #STATEFUL_FAILOVER}. */
    public static List<Scenario> all(Optional<String> storageClass) {
        return List.of(
                new Restart(),
                new Restore(),
                new LeaderLoss(Role.STORE, Loss.PROCESS),
                new LeaderLoss(Role.STORE, Loss.SILENCE),
                new ApiServerLoss(Loss.PROCESS),
                new ApiServerLoss(Loss.SILENCE),
                new LeaderLoss(Role.CONTROLLERS, Loss.PROCESS),
                new LeaderLoss(Role.CONTROLLERS, Loss.SILENCE),
                new LeaderLoss(Role.SCHEDULER, Loss.PROCESS),
                new LeaderLoss(Role.SCHEDULER, Loss.SILENCE),
                new MachineLoss(),
                new MemberReplacement(),
                new CertificateRenewal(),
                new RollingUpgrade(),
                new TwoFailures(),
                new StatefulFailover(storageClass),
                new GreyFailure(
                        "link-half-open",
                        Loss.HALF_OPEN_LINK,
                        "Drops the packets to the Raft leader's peer port; its own connections work."),
                new GreyFailure("disk-stall", Loss.STALLED_DISK, "Stalls the Raft leader's disk."),
                new GreyFailure(
                        "disk-slow", Loss.SLOW_DISK, "Slows each sync of the Raft leader's disk."),
                new PowerCut());
    }
}
