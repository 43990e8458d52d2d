package io.trireme.server;

import io.trireme.apiserver.ApiHandler;
import io.trireme.apiserver.User;
import io.trireme.apiserver.registry.ResourceApi;
import io.trireme.client.ApiClient;
import io.trireme.config.RunningBuild;
import io.trireme.config.ServerConfig;
import io.trireme.config.pki.OffSiteKeyUpload;
import io.trireme.config.report.Problem;
import io.trireme.config.report.ServerReports;
import io.trireme.config.report.StatusSource;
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
import io.trireme.operations.certificates.CertificateRotation;
import io.trireme.operations.certificates.KubeconfigWatch;
import io.trireme.operations.restart.RestartKind;
import io.trireme.operations.rotation.CaRotation;
import io.trireme.operations.rotation.RecoveryKeyRotation;
import io.trireme.operations.status.ClusterMonitor;
import io.trireme.operations.upgrade.Upgrades;
import io.trireme.protection.backup.ScheduledBackups;
import io.trireme.protection.encryption.Encryption;
import io.trireme.store.ratis.RatisStore;

import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** A server's kinds of operations, with their routes and background work. */
final class OperationWiring implements StatusSource {
    /** The user of the operations' API requests, as the audit log shows it. */
    static final User USER =
            User.of("system:trireme:operations", "system:masters", User.AUTHENTICATED);

    private final Parts parts;
    private final Operations operations;
    private final Addons addons;
    private final CaRotation rotation;
    private final List<OperationLoops.Observer> observers = new ArrayList<>();
    private final List<UnaryOperator<ApiHandler>> routes = new ArrayList<>();

    /**
     * @param admin blocks until the API server is open
     */
    record Parts(
            ServerConfig config,
            RatisStore store,
            Encryption encryption,
            ResourceApi resources,
            ClusterMonitor monitor,
            CertificateRotation certificates,
            ScheduledBackups backups,
            OffSiteKeyUpload archive,
            Supplier<ApiClient> admin,
            InstantSource clock) {}

    OperationWiring(Parts parts, RunnerStarter runners, SettingsWiring settings) {
        this.parts = parts;
        var cluster =
                new ObservedCluster(
                        parts.store().members(),
                        parts.resources().reader(),
                        parts.monitor()::findStopObstacle);
        var kinds = new ArrayList<OperationKind>();
        kinds.add(new RestartKind(runners.isLocal(), parts.admin()));
        settings.register(parts, this::findOperation, kinds, routes);
        rotation = addRotation(kinds);
        var upgrades =
                new Upgrades(
                        parts.config(), parts.store(), parts.backups(), parts.resources().reader());
        kinds.addAll(upgrades.kinds());

        operations =
                new Operations(
                        parts.store(), parts.config().clusterId(), cluster, kinds, parts.clock());
        observers.add(
                new MaintenanceMarker(
                        parts.config().controllers().failover().fastGracePeriod().isPresent(),
                        parts.resources().reader(),
                        parts.admin()));
        observers.add(
                new TaskNotifier(
                        operations,
                        parts.config().name(),
                        runners,
                        parts.resources().reader(),
                        parts.admin()));
        observers.add(new KubeconfigWatch(parts.config(), runners, parts.clock()));
        routes.add(new OperationRoutes(operations)::before);
        parts.monitor().add(this);

        routes.add(upgrades.routes(operations));
        observers.add(upgrades.observer(operations, cluster));
        parts.monitor().add(upgrades);

        parts.store().holdVersionWhile(() -> Upgrades.holdsVersion(findOperation()));
        addons = addAddons();
    }

    private CaRotation addRotation(List<OperationKind> kinds) {
        var shared =
                new CaRotation.Parts(
                        parts.config(),
                        parts.store(),
                        parts.certificates(),
                        parts.resources().reader(),
                        parts.archive(),
                        parts.admin(),
                        parts.clock());
        var recoveryKey = new RecoveryKeyRotation(shared);
        kinds.add(recoveryKey);
        observers.add(recoveryKey);
        routes.add(recoveryKey::before);
        parts.monitor().add(recoveryKey);
        var added = new CaRotation(shared);
        kinds.add(added);
        observers.add(added);
        routes.add(added::before);
        parts.monitor().add(added);
        parts.resources().tokens().ifPresent(tokens -> tokens.observeOldKeys(added::sawOldToken));
        return added;
    }

    private Addons addAddons() {
        var added =
                new Addons(
                        parts.encryption().store(),
                        parts.resources().reader(),
                        parts.resources().catalog(),
                        parts.admin(),
                        parts.config().network().loadBalancerPool());
        routes.add(new AddonRoutes(added)::before);
        parts.monitor().add(added);
        return added;
    }

    private Optional<Operation> findOperation() {
        return operations.find();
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

    ApiHandler before(ApiHandler others) {
        ApiHandler all = others;
        for (UnaryOperator<ApiHandler> route : routes) {
            all = route.apply(all);
        }
        return all;
    }

    AutoCloseable startAddons(BooleanSupplier leads) {
        return addons.start(leads);
    }

    AutoCloseable start(BooleanSupplier leads) {
        return OperationLoops.start(operations, parts.config().name(), leads, observers);
    }
}
