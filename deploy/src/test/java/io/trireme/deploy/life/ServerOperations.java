package io.trireme.deploy.life;

import com.google.common.collect.Range;

import io.trireme.client.ApiClient;
import io.trireme.config.RunningBuild;
import io.trireme.config.SettingsReport;
import io.trireme.config.report.Problem;
import io.trireme.config.report.ServerReports;
import io.trireme.config.report.StatusSource;
import io.trireme.operations.ObservedCluster;
import io.trireme.operations.OperationLoops;
import io.trireme.operations.OperationRoutes;
import io.trireme.operations.OperationStatus;
import io.trireme.operations.Operations;
import io.trireme.operations.TaskNotifier;
import io.trireme.operations.restart.RestartKind;
import io.trireme.operations.rotation.CaRotation;
import io.trireme.operations.rotation.RecoveryKeyRotation;
import io.trireme.operations.settings.SettingsChange;
import io.trireme.operations.settings.SettingsOperation;
import io.trireme.operations.settings.SettingsRoute;
import io.trireme.operations.status.SimulatedView;
import io.trireme.operations.upgrade.Upgrades;
import io.trireme.store.ratis.files.DataFolder;
import io.trireme.store.ratis.files.LastRepair;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/** One server's kinds of operations, wired as {@code OperationWiring} does. */
final class ServerOperations {
    /** A self-repair can wait as long as the longest fault lasts. */
    private static final Duration REPAIR_LIMIT = Duration.ofSeconds(200);

    private final ServerProcess server;
    private final Status status;
    private final Operations operations;

    ServerOperations(World world, ServerProcess server) {
        this.server = server;
        this.status = new Status(world, server);
        Supplier<ApiClient> admin = () -> new ApiClient(server.transport());
        var shared =
                new CaRotation.Parts(
                        server.config(),
                        server.store(),
                        server.certificates(),
                        server.objects(),
                        () -> server.archive().findUrl().isPresent(),
                        server.archive()::sealKeys,
                        admin,
                        server.clock());
        var cas = new CaRotation(shared);
        var recoveryKey = new RecoveryKeyRotation(shared);
        var upgrades =
                new Upgrades(server.config(), server.store(), server.backups(), server.objects());
        var kinds = new ArrayList<>(upgrades.kinds());
        kinds.addAll(
                List.of(
                        cas,
                        recoveryKey,
                        new RestartKind(false, admin),
                        new SettingsOperation(
                                server.settings(), this::pollSettings, server.clock())));
        var cluster =
                new ObservedCluster(
                        server.store().members(),
                        server.objects(),
                        name -> SimulatedView.findStopObstacle(status, name));
        this.operations =
                new Operations(
                        server.store(),
                        server.config().clusterId(),
                        cluster,
                        kinds,
                        server.clock());
        server.addRoutes(cas::before);
        server.addRoutes(recoveryKey::before);
        server.addRoutes(upgrades.routes(operations));
        server.addRoutes(new OperationRoutes(operations)::before);
        server.sources().addAll(List.<StatusSource>of(cas, recoveryKey, upgrades, this::problems));
        var notifier =
                new TaskNotifier(
                        operations,
                        server.name(),
                        _ -> server.machine().runnerUnit().start(),
                        server.objects(),
                        admin);
        var observers = List.of(recoveryKey, cas, notifier, upgrades.observer(operations, cluster));
        server.whenReady(() ->
                server.own(
                        OperationLoops.start(operations, server.name(), server::leads, observers)));
        server.settings().start(this::isChangingSettings, _ -> server.reopen());
    }

    Optional<OperationStatus> findStatus() {
        return operations.findStatus();
    }

    /** Whether the last operation was planned without it, during its last self-repair. */
    boolean wasLeftOut() {
        Optional<Instant> repair = LastRepair.find(DataFolder.existing(server.config().dataDir()));
        if (repair.isEmpty() || server.store().status().fault().isPresent()) {
            return false;
        }
        return operations
                .find()
                .filter(one ->
                        Range.closed(Duration.ZERO, REPAIR_LIMIT)
                                .contains(Duration.between(repair.get(), one.header().started())))
                .filter(one ->
                        one.plan().steps().stream()
                                .noneMatch(step -> step.task().machine().equals(server.name())))
                .isPresent();
    }

    private boolean isChangingSettings() {
        return operations
                .find()
                .filter(one -> one.active() && one.plan().kind().equals(SettingsChange.KIND))
                .isPresent();
    }

    private SortedMap<String, Optional<SettingsReport>> pollSettings() {
        var reports = new TreeMap<String, Optional<SettingsReport>>();
        server.store()
                .members()
                .all()
                .forEach(member ->
                        reports.put(
                                member.id(),
                                status.findPeer(member.id())
                                        .map(peer -> peer.settings().report())));
        return reports;
    }

    private List<Problem> problems(ServerReports reports) {
        var problems = new ArrayList<Problem>();
        findStatus().flatMap(OperationStatus::findProblem).ifPresent(problems::add);
        if (!isChangingSettings()) {
            problems.addAll(
                    new SettingsRoute(server.settings(), this::pollSettings)
                            .view(pollSettings())
                            .warnings());
        }
        if (findStatus().filter(one -> one.progress().phase().active()).isEmpty()) {
            problems.addAll(
                    RunningBuild.warnings(reports.read("/setup/build", RunningBuild.class)));
        }
        return problems;
    }
}
