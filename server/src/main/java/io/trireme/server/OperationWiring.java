package io.trireme.server;

import io.trireme.apiserver.ApiHandler;
import io.trireme.apiserver.User;
import io.trireme.config.RunningBuild;
import io.trireme.config.feature.Feature;
import io.trireme.config.report.Problem;
import io.trireme.config.report.ServerReports;
import io.trireme.operations.MaintenanceMarker;
import io.trireme.operations.ObservedCluster;
import io.trireme.operations.Operation;
import io.trireme.operations.OperationKind;
import io.trireme.operations.OperationLoops;
import io.trireme.operations.OperationRoutes;
import io.trireme.operations.Operations;
import io.trireme.operations.RunnerStarter;
import io.trireme.operations.TaskNotifier;
import io.trireme.operations.addons.AddonRoutes;
import io.trireme.operations.addons.Addons;
import io.trireme.operations.certificates.KubeconfigWatch;
import io.trireme.operations.restart.RestartKind;
import io.trireme.operations.rotation.CaRotation;
import io.trireme.operations.rotation.RecoveryKeyRotation;
import io.trireme.operations.upgrade.Upgrades;

import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;

/** A server's kinds of operations, with their routes and background work. */
final class OperationWiring implements Feature {
    /** The user of the operations' API requests, as the audit log shows it. */
    static final User USER =
            User.of("system:trireme:operations", "system:masters", User.AUTHENTICATED);

    private final Core core;
    private final Operations operations;
    private final CaRotation rotation;
    private final UnaryOperator<ApiHandler> upgradeRoutes;
    private final List<OperationLoops.Observer> observers = new ArrayList<>();

    /** Adds the kinds of operations, itself and the add-ons to the features. */
    OperationWiring(Core core, RunnerStarter runners, Features features) {
        this.core = core;
        var config = core.config();
        var cluster =
                new ObservedCluster(
                        core.store().members(), core.reader(), core.monitor()::findStopObstacle);
        var kinds = new ArrayList<OperationKind>();
        kinds.add(new RestartKind(runners.isLocal(), core::admin));
        core.settings().connect(core, this::findOperation).ifPresent(kinds::add);

        var shared =
                new CaRotation.Parts(
                        config,
                        core.store(),
                        core.certificates(),
                        core.reader(),
                        () -> core.archive().findUrl().isPresent(),
                        core.archive()::sealKeys,
                        core::admin,
                        core.clock());
        var recoveryKey = features.add(new RecoveryKeyRotation(shared));
        rotation = features.add(new CaRotation(shared));
        kinds.addAll(List.of(recoveryKey, rotation));
        observers.addAll(List.of(recoveryKey, rotation));
        core.resources().tokens().ifPresent(tokens -> tokens.observeOldKeys(rotation::sawOldToken));
        var upgrades = new Upgrades(config, core.store(), core.backups(), core.reader());
        kinds.addAll(upgrades.kinds());

        operations = new Operations(core.store(), config.clusterId(), cluster, kinds, core.clock());
        boolean fastFailover = config.controllers().failover().fastGracePeriod().isPresent();
        observers.add(new MaintenanceMarker(fastFailover, core.reader(), core::admin));
        observers.add(
                new TaskNotifier(operations, config.name(), runners, core.reader(), core::admin));
        observers.add(new KubeconfigWatch(config, runners, core.clock()));
        observers.add(upgrades.observer(operations, cluster));
        upgradeRoutes = upgrades.routes(operations);
        core.store().holdVersionWhile(() -> Upgrades.holdsVersion(findOperation()));
        features.add(new OperationRoutes(operations));
        features.add(this);
        features.add(upgrades);

        var addons =
                features.add(
                        new Addons(
                                core.encryption().store(),
                                core.reader(),
                                core.resources().catalog(),
                                core::admin,
                                config.network().loadBalancerPool()));
        features.add(new AddonRoutes(addons));
        features.addWork(() -> addons.start(core::isRaftLeader));
    }

    private Optional<Operation> findOperation() {
        return operations.find();
    }

    boolean isActive() {
        return findOperation().filter(Operation::active).isPresent();
    }

    CaRotation rotation() {
        return rotation;
    }

    @Override
    public List<Problem> problems(ServerReports servers) {
        var active = operations.findStatus().filter(one -> one.progress().phase().active());
        if (active.isPresent()) {
            return active.get().findProblem().stream().toList();
        }
        return RunningBuild.warnings(servers.read("/setup/build", RunningBuild.class));
    }

    @Override
    public void addToCluster(ObjectNode cluster, ServerReports servers) {
        operations
                .findStatus()
                .ifPresent(status -> {
                    ObjectNode operation = JsonMapper.shared().valueToTree(status);
                    cluster.set(
                            "operation",
                            operation
                                    .put("active", status.progress().phase().active())
                                    .put("text", status.describe()));
                });
    }

    @Override
    public ApiHandler before(ApiHandler others) {
        return upgradeRoutes.apply(others);
    }

    @Override
    public List<Callable<AutoCloseable>> whenReady() {
        return List.of(() ->
                OperationLoops.start(
                        operations, core.config().name(), core::isRaftLeader, observers));
    }
}
