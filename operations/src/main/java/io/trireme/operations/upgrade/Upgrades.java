package io.trireme.operations.upgrade;

import io.trireme.apiserver.ApiHandler;
import io.trireme.apiserver.ObjectReader;
import io.trireme.config.ServerConfig;
import io.trireme.config.feature.Feature;
import io.trireme.config.report.Problem;
import io.trireme.config.report.ServerReports;
import io.trireme.operations.ClusterState;
import io.trireme.operations.Operation;
import io.trireme.operations.OperationKind;
import io.trireme.operations.OperationLoops;
import io.trireme.operations.Operations;
import io.trireme.operations.Progress;
import io.trireme.protection.backup.ScheduledBackups;
import io.trireme.store.Store;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** A server's part of upgrades. */
public final class Upgrades implements Feature {
    private final ServerConfig config;
    private final Store store;
    private final CatchUp catchUp;
    private final UpgradeKind kind;

    public Upgrades(
            ServerConfig config, Store store, ScheduledBackups backups, ObjectReader objects) {
        this.config = config;
        this.store = store;
        this.catchUp = new CatchUp(store, objects, config.dataDir());
        this.kind =
                new UpgradeKind(store, objects, new ServerActions(config, store, backups).byName());
    }

    public List<OperationKind> kinds() {
        return List.of(kind, catchUp);
    }

    public UnaryOperator<ApiHandler> routes(Operations operations) {
        Path directory = config.dataDir().toAbsolutePath().resolveSibling("packages");
        return new UpgradeRoutes(
                        config,
                        store,
                        operations,
                        new PackageCache(directory, catchUp::awaitedPackages))
                ::before;
    }

    public OperationLoops.Observer observer(Operations operations, ClusterState cluster) {
        return (last, leader) -> {
            if (leader) {
                catchUp.observe(operations, cluster, last);
            }
        };
    }

    @Override
    public List<Problem> problems(ServerReports servers) {
        return catchUp.warnings().stream()
                .map(text ->
                        Problem.warning("upgrade-missed", text, "trireme upgrade apply PACKAGE"))
                .toList();
    }

    /** Whether an installation's server starts from a build that is only being tried. */
    public static boolean isServerOnTrial(Path home) {
        return Files.isDirectory(home.resolve("builds/server"));
    }

    /**
     * Whether the cluster version must not rise by itself. After an abandoned upgrade, servers may
     * run a build that they have not installed.
     */
    public static boolean holdsVersion(Optional<Operation> last) {
        return last.filter(one -> one.plan().kind().equals(Upgrade.KIND))
                .filter(one -> one.active() || one.progress().phase() == Progress.Phase.ABANDONED)
                .isPresent();
    }
}
