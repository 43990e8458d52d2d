package io.trireme.server;

import io.trireme.api.schema.SchemaCatalog;
import io.trireme.apiserver.Readiness;
import io.trireme.apiserver.server.ApiServer;
import io.trireme.apiserver.server.ApiServerParts;
import io.trireme.client.ApiTransport;
import io.trireme.config.ConfigSource;
import io.trireme.config.ServerConfig;
import io.trireme.controllers.spread.SpreadConfig;
import io.trireme.operations.RunnerStarter;
import io.trireme.operations.backups.BackupRoutes;
import io.trireme.operations.certificates.CertificateRoutes;
import io.trireme.operations.certificates.UserCertificateRoutes;
import io.trireme.operations.certificates.UserRecords;
import io.trireme.operations.join.ClusterInfoAddress;
import io.trireme.operations.join.JoinRoutes;
import io.trireme.operations.join.TokenRoute;
import io.trireme.operations.members.MemberRoutes;
import io.trireme.operations.rotation.CaRotation;
import io.trireme.operations.rotation.CredentialRoute;
import io.trireme.operations.settings.SettingsAdoptedException;
import io.trireme.operations.status.Capacity;
import io.trireme.operations.status.ClusterRoutes;
import io.trireme.operations.status.ElectedLeases;
import io.trireme.operations.status.StatusRoutes;
import io.trireme.operations.status.StoreReadiness;
import io.trireme.operations.virtualip.ApiVirtualIp;
import io.trireme.operations.virtualip.PoolRoute;
import io.trireme.protection.archive.ArchiveRoutes;
import io.trireme.protection.archive.ArchiveStatusSource;
import io.trireme.protection.encryption.SecretsRoutes;
import io.trireme.protection.history.HistoryRoutes;
import io.trireme.protection.timeline.NodePositions;
import io.trireme.protection.timeline.Timeline;
import io.trireme.protection.timeline.TimelineRoute;
import io.trireme.protection.volume.VolumeProtection;
import io.trireme.server.console.ConsolePage;
import io.trireme.server.images.ImageSourcesRoute;
import io.trireme.server.monitoring.ResourceMetrics;
import io.trireme.server.roles.Roles;
import io.trireme.server.roles.Succession;
import io.trireme.server.scheduling.ExplainRoute;
import io.trireme.server.scheduling.FailoverSurvey;
import io.trireme.server.scheduling.NodeLossExplainer;
import io.trireme.server.scheduling.NodeLossSurvey;
import io.trireme.store.ClusterVersion;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * One server: store, API server, controller manager and scheduler. {@link #open} starts them in
 * this order, and returns without waiting for a quorum. {@link #close} stops them in reverse order,
 * so that the Leases are released while the store is still open.
 */
public final class Server implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Server.class);

    private static final String JOIN_USER = "system:serviceaccount:kube-system:node-controller";

    private final Features features = new Features();
    private final StartPhases phases = new StartPhases(System::nanoTime);
    private CompletableFuture<Throwable> fault = new CompletableFuture<>();
    private final CompletableFuture<Void> firstReady = new CompletableFuture<>();

    private final RunnerStarter runners;
    private ApiTransport dryRuns;
    private volatile Runnable beforeControllers = () -> {};

    private Server(RunnerStarter runners) {
        this.runners = runners;
    }

    /** Starts a server. If a component fails to start, those before it are closed. */
    public static Server open(ServerConfig config, InstantSource clock, RandomGenerator random)
            throws IOException {
        return open(config, Optional.empty(), clock, random, RunnerStarter.EMBEDDED);
    }

    /**
     * Starts a server that follows the cluster settings, and that operations can restart.
     *
     * @throws SettingsAdoptedException also as a {@link #fault}: load and open it again
     */
    public static Server open(
            ConfigSource.Loaded loaded,
            InstantSource clock,
            RandomGenerator random,
            RunnerStarter runners)
            throws IOException {
        return open(loaded.config(), Optional.of(loaded), clock, random, runners);
    }

    private static Server open(
            ServerConfig config,
            Optional<ConfigSource.Loaded> loaded,
            InstantSource clock,
            RandomGenerator random,
            RunnerStarter runners)
            throws IOException {
        var server = new Server(runners);
        try {
            server.start(Core.open(config, loaded, clock, random, server.features, server.phases));
            return server;
        } catch (RuntimeException | IOException e) {
            server.close();
            throw e;
        }
    }

    private void start(Core core) throws IOException {
        fault = core.store().fault();
        var _ =
                core.resources()
                        .fault()
                        .thenAccept(cause -> stopped("the watch cache stopped", cause));
        var config = core.config();
        var reader = core.reader();
        var authorizer = core.resources().authorizer();
        var timeline = new Timeline(core.store(), config.clusterId());
        var losses = new NodeLossExplainer(core.scheduler(), reader, core.monitor()::quorumWithout);
        core.monitor().checkNodeLossWith(features.closing(new NodeLossSurvey(losses, reader)));

        features.addWork(() -> advertise(core));
        features.addWork(() ->
                UnhealthyEndpoints.start(
                        core.store().healthFeed(),
                        core::isRaftLeader,
                        core.resources()::excludeEndpoints));
        var resourceMetrics =
                features.add(
                        new ResourceMetrics(
                                config,
                                core.resources(),
                                core.kubelets(),
                                core.clock(),
                                core::client,
                                core::isRaftLeader));
        features.add(new ExplainRoute(core.scheduler(), losses, reader, authorizer));
        features.add(FailoverSurvey.open(core.scheduler(), reader));
        features.add(new ImageSourcesRoute(reader));
        features.add(new PoolRoute(config));

        features.add(new BackupRoutes(config, core.store(), core.backups()));
        features.add(new ArchiveRoutes(core.archive()));
        features.add(new ArchiveStatusSource(core.archive()::status));
        features.addMetrics(core.archive().metrics());
        features.addMetrics(core.resources().metrics());
        features.add(
                new HistoryRoutes(
                        core.archive().history(), core.resources().catalog(), reader, authorizer));
        features.add(
                new VolumeProtection(
                        new VolumeProtection.Parts(
                                config,
                                core.store(),
                                core.archive(),
                                reader,
                                core::admin,
                                core.clock())));
        features.add(new SecretsRoutes(core.encryption(), core.archive()::sealKeys));
        features.add(new TimelineRoute(timeline));
        var positions = features.add(new NodePositions(timeline));
        features.addWork(() -> recordRestore(core, timeline));

        features.add(new MemberRoutes(config, core.store()));
        features.add(new CertificateRoutes(config, core.clock()));
        features.add(
                new UserCertificateRoutes(
                        new UserRecords(core::admin, core.clock()), core.store()::clusterVersion));
        features.add(
                new CredentialRoute(config.pkiDir(), core.certificates().keys(), core.clock()));
        features.add(
                new JoinRoutes(
                        config, core.store(), reader, () -> core.client(JOIN_USER), core.clock()));
        var operations = new OperationWiring(core, runners, features);
        features.add(new TokenRoute(config, core::admin, core.clock()));
        features.addWork(() ->
                new ClusterInfoAddress(config, reader, core.admin(), core.monitoring()::apis)
                        .start(core::isRaftLeader));

        // These see every request first.
        features.add(new AdministratorRoutes(authorizer));
        features.add(
                new PeerForwarding(
                        config,
                        core.store().members(),
                        core.monitoring()::findApi,
                        core.metrics()));

        var api = openApi(core, resourceMetrics, operations.rotation(), positions);
        // Last, so that it is the first to stop: other servers wait for its Leases.
        addRoles(core, operations);
        phases.ended("api");
        features.startWhen(
                StartupReadiness.logged(api::failingChecks),
                cause -> stopped("controller manager and scheduler failed to start", cause));
    }

    private AutoCloseable advertise(Core core) throws InterruptedException {
        phases.ready();
        core.backups().serverIsReady();
        firstReady.complete(null);
        return core.resources().advertise();
    }

    private static AutoCloseable recordRestore(Core core, Timeline timeline)
            throws InterruptedException {
        // The record of the ancestors also marks the withdrawal as done.
        new RestoredProofs(core.encryption().store()).withdrawIf(timeline::isNewlyRestored);
        return timeline.startRecordingAncestors();
    }

    /** Opens the API server with the routes, status and metrics of the features so far. */
    private ApiServer openApi(
            Core core,
            ResourceMetrics resourceMetrics,
            CaRotation rotation,
            NodePositions positions)
            throws IOException {
        var config = core.config();
        var store = core.store();
        var resources = core.resources();
        var monitor = core.monitor();
        List<Readiness> ready =
                List.of(new StoreReadiness(store, store::health), resources.readiness());
        var status =
                new StatusRoutes(
                        config.name(), store, monitor, ready, core.encryption()::plaintextReason);
        var routes = features.routesBefore(new ClusterRoutes(monitor).before(status));
        features.all().forEach(monitor::add);
        // Before the API server, so that it closes after the clients have been sent away.
        var virtualIp = features.closing(ApiVirtualIp.open(config, core.random(), core.metrics()));
        var parts =
                new ApiServerParts(
                        resources.catalog(),
                        resources,
                        resourceMetrics.aggregation(),
                        resources.reader(),
                        resources.authorizer(),
                        OpenApi.of(resources.catalog(), SchemaCatalog.builtIn()),
                        resources.tokens(),
                        List.of(StoreReadiness.liveness(store)),
                        ready,
                        core::isRaftLeader,
                        new TreeMap<>(Map.of("trireme", routes)),
                        core.metrics(),
                        List.copyOf(features.all()),
                        core.clock(),
                        core.random());
        var api =
                features.closing(
                        ApiServer.open(
                                ComponentConfigs.apiServer(config),
                                parts,
                                rotation.beforeFiles(new ConsolePage()::find),
                                positions::check));
        monitor.add(
                new Capacity(new CapacityMeter(config, api, core.reader(), core.metrics())::read));
        api.observeCertificates(rotation::sawCertificate);
        core.api().complete(api);
        log.atInfo()
                .addKeyValue("server", config.name())
                .addKeyValue("api", config.apiBind())
                .addKeyValue("raft", config.raftBind())
                .log("API server started");

        dryRuns = features.closing(DryRuns.of(resources));
        api.followHealth(store.healthFeed());
        core.certificates().onChange(config.apiCertificate(), api::reloadTls);
        // Stop the reloads before the API server closes.
        features.closing(core.certificates()).start();
        core.authorization().follow(resources::authorizeBy);
        core.settings().start(fault);
        monitor.start(api::failingChecks);
        virtualIp.holdWhile(api::ready, () -> store.health().shouldYield());
        return api;
    }

    private void addRoles(Core core, OperationWiring operations) {
        var config = core.config();
        var store = core.store();
        var leases = new ElectedLeases(core.reader());
        features.closing(
                new Succession(
                        config.name(),
                        () -> core.isRaftLeader() && store.members().all().size() > 1,
                        () -> leases.ofComponents(config.scheduler().enabled())));
        boolean fastFailover = config.controllers().failover().fastGracePeriod().isPresent();
        var spread =
                SpreadConfig.of(
                        core.scheduler()::bestNodes,
                        () ->
                                fastFailover
                                        && store.clusterVersion()
                                                .isAtLeast(ClusterVersion.MOVING_PODS)
                                        && !operations.isActive());
        var roles =
                new Roles.Parts(
                        config,
                        core.controllers()
                                .withSpread(spread)
                                .compactingNodeClaimsIf(() ->
                                        store.clusterVersion()
                                                .isAtLeast(ClusterVersion.REVOKED_NODES)),
                        store.members(),
                        store.healthFeed(),
                        core::client,
                        new UserRecords(core::admin, core.clock()),
                        () -> beforeControllers.run());
        features.addWork(() ->
                core.health()
                        .track(
                                Roles.open(
                                        roles,
                                        core.scheduler(),
                                        core.clock(),
                                        core.random(),
                                        core.metrics())));
    }

    /** A server whose components have failed must not appear healthy or keep their Leases. */
    private void stopped(String what, Throwable cause) {
        fault.complete(new ComponentStoppedException(what, cause));
    }

    /**
     * Completes only on a fault after which the process must exit. After a {@link
     * ComponentStoppedException} the data is intact, and a restart helps.
     */
    public CompletableFuture<Throwable> fault() {
        return fault;
    }

    /** Completes when the server is first ready. */
    public CompletableFuture<Void> ready() {
        return firstReady.copy();
    }

    /** Sets what runs whenever this server becomes the controllers' leader. It must not block. */
    public void beforeControllersStart(Runnable action) {
        beforeControllers = action;
    }

    /** A transport for warming up; see {@link DryRuns}. It closes with the server. */
    public ApiTransport dryRuns() {
        return dryRuns;
    }

    @Override
    public void close() {
        features.close();
    }
}
