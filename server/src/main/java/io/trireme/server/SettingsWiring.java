package io.trireme.server;

import io.trireme.apiserver.ApiHandler;
import io.trireme.apiserver.http.ServerStartException;
import io.trireme.apiserver.server.ApiServer;
import io.trireme.config.ArchiveUrl;
import io.trireme.config.CertificateNames;
import io.trireme.config.ClusterSettings;
import io.trireme.config.ConfigException;
import io.trireme.config.ConfigSource;
import io.trireme.config.ServerConfig;
import io.trireme.config.feature.Feature;
import io.trireme.config.report.Problem;
import io.trireme.config.report.ServerReports;
import io.trireme.config.store.StoreSettings;
import io.trireme.operations.Operation;
import io.trireme.operations.OperationKind;
import io.trireme.operations.certificates.ApiCertificateNames;
import io.trireme.operations.settings.SettingsChange;
import io.trireme.operations.settings.SettingsFollower;
import io.trireme.operations.settings.SettingsOperation;
import io.trireme.operations.settings.SettingsRoute;
import io.trireme.operations.settings.SettingsTarget;
import io.trireme.protection.archive.Archive;
import io.trireme.server.scheduling.BuiltInScheduler;
import io.trireme.store.Store;

import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Connects the cluster settings to a server's readers and components. A server that was not read
 * from a file, such as an embedded one, has none.
 */
final class SettingsWiring implements Feature, SettingsTarget {
    // Set while the server opens, before the API server is.
    private Optional<SettingsFollower> follower = Optional.empty();
    private Core core;
    private Optional<SettingsRoute> route = Optional.empty();
    private Supplier<Optional<Operation>> operation;

    /**
     * @throws io.trireme.operations.settings.SettingsAdoptedException if the configuration is
     *     outdated
     */
    static SettingsWiring open(
            Optional<ConfigSource.Loaded> loaded, Store store, InstantSource clock) {
        var wiring = new SettingsWiring();
        wiring.follower = loaded.map(one -> new SettingsFollower(one, store, wiring, clock));
        wiring.follower.ifPresent(SettingsFollower::adoptAtStart);
        return wiring;
    }

    /** Returns the kind of operation that changes settings, if this server has any. */
    Optional<OperationKind> connect(Core core, Supplier<Optional<Operation>> operation) {
        this.core = core;
        this.operation = operation;
        var monitor = core.monitor();
        route = follower.map(one -> new SettingsRoute(one, monitor::pollSettings));
        return follower.map(one -> new SettingsOperation(one, monitor::pollSettings, core.clock()));
    }

    @Override
    public ApiHandler before(ApiHandler others) {
        return route.map(one -> one.before(others)).orElse(others);
    }

    @Override
    public void addToReport(ObjectNode report) {
        follower.ifPresent(one ->
                report.withObjectProperty("setup")
                        .set("settings", ServerReports.JSON.valueToTree(one.report())));
    }

    @Override
    public List<Problem> problems(ServerReports servers) {
        return route.filter(_ -> !isChanging())
                .map(one -> one.view(core.monitor().settings()).warnings())
                .orElse(List.of());
    }

    private boolean isChanging() {
        return operation
                .get()
                .filter(one -> one.active() && one.plan().kind().equals(SettingsChange.KIND))
                .isPresent();
    }

    void start(CompletableFuture<Throwable> fault) {
        follower.ifPresent(one -> one.start(this::isChanging, fault::complete));
    }

    @Override
    public void validate(ServerConfig next, List<String> changed) throws IOException {
        validateFiles(next);
        core.encryption().validate(next.encryption());
        new ApiCertificateNames(next).requireAddable();
        // An archive that is away for a while must not prevent other changes.
        if (changed.contains(ClusterSettings.ARCHIVE_URL)) {
            next.backups().archive().offSite().ifPresent(Archive::validate);
        }
    }

    /** Gives a configuration and its files to the readers of a start. */
    static void validateFiles(ServerConfig next) throws IOException {
        try {
            var _ = StoreSettings.of(next);
            var _ = TokenSigning.of(next);
            var _ = BuiltInScheduler.of(next.scheduler());
            var _ = AuthorizationFile.read(next.authorizationConfig());
            var _ = AdmissionWiring.read(next);
            var _ = KubeletAccess.upstream(next);
            var _ = next.etcd().map(etcd -> ComponentConfigs.etcd(next, etcd));
            ApiServer.validateFiles(ComponentConfigs.apiServer(next), next.tokens().issuer());
        } catch (ServerStartException | IllegalArgumentException e) {
            throw new ConfigException(e.getMessage(), e);
        }
    }

    @Override
    public boolean canApply(String key, ServerConfig next) throws IOException {
        return switch (key) {
            case "token-file", "audit-policy-file", "backup-retention", CertificateNames.KEY ->
                    true;
            case "authorization-config" ->
                    core.authorization().canSwitchTo(next.authorizationConfig());
            case "authentication-config" -> {
                var file = next.authentication().configFile();
                yield file.isPresent()
                        && core.api().join().authentication().canSwitchTo(file.get());
            }
            case ClusterSettings.ARCHIVE_URL -> core.archive().isOn();
            default -> false;
        };
    }

    @Override
    public void apply(String key, ServerConfig next) {
        switch (key) {
            case CertificateNames.KEY -> core.certificates().addNames(next);
            case "token-file" ->
                    core.api().join().reloadTokenFile(ComponentConfigs.apiServer(next));
            case "audit-policy-file" ->
                    core.api().join().reloadAuditPolicy(ComponentConfigs.apiServer(next));
            case "authorization-config" ->
                    core.authorization().switchTo(next.authorizationConfig().orElseThrow());
            case "backup-retention" -> core.backups().retain(next.backups().retention());
            case "authentication-config" ->
                    core.api()
                            .join()
                            .authentication()
                            .switchTo(next.authentication().configFile().orElseThrow());
            case ClusterSettings.ARCHIVE_URL -> {
                Optional<ArchiveUrl> url = next.backups().archive().offSite();
                core.archive().useUrl(url);
                core.backups().useOffSite(url);
            }
            default -> throw new IllegalArgumentException(key + " needs a restart");
        }
    }

    @Override
    public void close() {
        follower.ifPresent(SettingsFollower::close);
    }
}
