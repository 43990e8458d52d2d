package io.trireme.server.roles;

import com.codahale.metrics.MetricRegistry;

import io.trireme.apiserver.User;
import io.trireme.client.ApiClient;
import io.trireme.config.ServerConfig;
import io.trireme.controllers.ClusterKeys;
import io.trireme.controllers.ControllerManager;
import io.trireme.controllers.ControllerManagerConfig;
import io.trireme.election.ElectionConfig;
import io.trireme.operations.certificates.UserRecords;
import io.trireme.operations.status.OwnHealth;
import io.trireme.scheduler.Scheduler;
import io.trireme.scheduler.SchedulerConfig;
import io.trireme.server.scheduling.BuiltInScheduler;
import io.trireme.store.Members;
import io.trireme.store.watch.HealthFeed;

import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * Controller manager and scheduler of one server, warm from the start and at work while they lead.
 */
public final class Roles implements OwnHealth.Components, AutoCloseable {
    private static final int COUNT = 2;
    private static final RolePreference CONTROLLERS = new RolePreference(0, COUNT);
    private static final RolePreference SCHEDULER = new RolePreference(1, COUNT);

    private final ControllerManager controllers;
    private final Optional<Scheduler> scheduler;
    private final LeaderRebalancer spread;

    private Roles(
            ControllerManager controllers, Optional<Scheduler> scheduler, LeaderRebalancer spread) {
        this.controllers = controllers;
        this.scheduler = scheduler;
        this.spread = spread;
    }

    /**
     * What the roles stand on.
     *
     * @param controllers all but the election
     * @param members of the store, whose names are the servers'
     * @param clients makes the client of a user
     * @param beforeControllers runs at the start of each term of the controllers
     */
    public record Parts(
            ServerConfig server,
            ControllerManagerConfig controllers,
            Members members,
            HealthFeed health,
            Function<String, ApiClient> clients,
            UserRecords users,
            Runnable beforeControllers) {
        private ClusterKeys keys() {
            ClusterKeys keys = controllers.cluster().keys();
            return new ClusterKeys(
                    keys.certificates()
                            .map(signer ->
                                    new SignerWithMembers(
                                            new RecordingSigner(signer, users), members::all)),
                    keys.tokens(),
                    keys.cas());
        }

        private ElectionConfig election(RolePreference preference, String lease) {
            var silence =
                    new SilenceWatch(server.name(), server.leases().length(), members::all, health);
            return new ElectionConfig(
                    ControllerManagerConfig.LEASE_NAMESPACE,
                    lease,
                    server.name(),
                    server.leases().length(),
                    server.leases().renewDeadline(),
                    server.leases().retryPeriod(),
                    new OtherServers(
                            server.name(), preference, members, silence, new HealthWatch(health)));
        }
    }

    /**
     * Starts the controller manager, and the scheduler unless it is disabled.
     *
     * @param random must not repeat from one start of the process to the next
     */
    public static Roles open(
            Parts parts,
            BuiltInScheduler builtIn,
            InstantSource clock,
            RandomGenerator random,
            MetricRegistry metrics) {
        var controllers =
                ControllerManager.open(
                        parts.controllers()
                                .withKeys(parts.keys())
                                .withElection(
                                        parts.election(
                                                CONTROLLERS, ControllerManagerConfig.LEASE_NAME)),
                        parts.clients().apply(User.CONTROLLER_MANAGER_NAME),
                        clock,
                        random,
                        metrics,
                        parts.beforeControllers());
        try {
            var scheduler =
                    builtIn.open(
                            parts.election(SCHEDULER, SchedulerConfig.LEASE),
                            parts.clients().apply(User.SCHEDULER_NAME),
                            controllers.informers(),
                            clock,
                            random,
                            metrics);
            var spread =
                    new LeaderRebalancer(
                            scheduler
                                    .map(one -> byPreference(parts, controllers, one))
                                    .orElse(List.of()),
                            () -> parts.members().all().size() < 2);
            spread.start();
            return new Roles(controllers, scheduler, spread);
        } catch (RuntimeException e) {
            controllers.close();
            throw e;
        }
    }

    private static List<LeaderRebalancer.Role> byPreference(
            Parts parts, ControllerManager controllers, Scheduler scheduler) {
        var first =
                role(
                        "controller-manager",
                        () -> controllers.leadership().leading(),
                        controllers::resign);
        var second = role("scheduler", () -> scheduler.leadership().leading(), scheduler::resign);
        var names = parts.members().all().stream().map(Members.Member::id).toList();
        boolean prefersSecond = SCHEDULER.order(names).indexOf(parts.server().name()) == 0;
        return prefersSecond ? List.of(second, first) : List.of(first, second);
    }

    private static LeaderRebalancer.Role role(String name, BooleanSupplier leads, Runnable resign) {
        return new LeaderRebalancer.Role() {
            @Override
            public String name() {
                return name;
            }

            @Override
            public boolean leads() {
                return leads.getAsBoolean();
            }

            @Override
            public void resign() {
                resign.run();
            }
        };
    }

    @Override
    public boolean isLoading() {
        return controllers.isLoading() || scheduler.filter(Scheduler::isLoading).isPresent();
    }

    @Override
    public SortedMap<String, String> stalls() {
        var stalls = new TreeMap<String, String>();
        controllers.findStall().ifPresent(cause -> stalls.put("controller-manager", cause));
        scheduler.flatMap(Scheduler::findStall).ifPresent(cause -> stalls.put("scheduler", cause));
        return stalls;
    }

    /**
     * Both at once: neither lease waits for the other role's work to end. Should the controllers'
     * caches end first, the scheduler reads their last state for a moment. May be called twice.
     */
    @Override
    public void close() {
        spread.close();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            threads.execute(controllers::close);
            scheduler.ifPresent(one -> threads.execute(one::close));
        }
    }
}
