package io.trireme.server;

import io.trireme.api.TriremeRelease;
import io.trireme.api.kinds.catalog.BuiltInKinds;
import io.trireme.api.schema.SchemaCatalog;
import io.trireme.apiserver.ApiHandler;
import io.trireme.apiserver.Readiness;
import io.trireme.apiserver.User;
import io.trireme.apiserver.http.HttpServerConfig;
import io.trireme.apiserver.metrics.MetricSource;
import io.trireme.apiserver.metrics.SummingRegistry;
import io.trireme.apiserver.registry.RegistryConfig;
import io.trireme.apiserver.registry.ResourceApi;
import io.trireme.apiserver.registry.connect.KubeletClient;
import io.trireme.apiserver.server.ApiServer;
import io.trireme.apiserver.server.ApiServerConfig;
import io.trireme.apiserver.server.ApiServerParts;
import io.trireme.apiserver.tokens.TokenIssuer;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiTransport;
import io.trireme.config.AdvertisedAddress;
import io.trireme.config.ConfigSource;
import io.trireme.config.DefaultRoute;
import io.trireme.config.EtcdDoor;
import io.trireme.config.HostPort;
import io.trireme.config.ServerConfig;
import io.trireme.config.loopback.LoopbackTransport;
import io.trireme.config.pki.ClusterPki;
import io.trireme.controllers.ClusterKeys;
import io.trireme.controllers.ControllerManagerConfig;
import io.trireme.operations.RunnerStarter;
import io.trireme.operations.address.Membership;
import io.trireme.operations.backups.BackupRoutes;
import io.trireme.operations.certificates.CertificateRotation;
import io.trireme.operations.certificates.CertificateRoutes;
import io.trireme.operations.certificates.LoadedKeys;
import io.trireme.operations.join.ClusterInfoAddress;
import io.trireme.operations.join.JoinRoutes;
import io.trireme.operations.join.TokenRoute;
import io.trireme.operations.members.MemberRoutes;
import io.trireme.operations.recovery.Founding;
import io.trireme.operations.recovery.KnownPeers;
import io.trireme.operations.rotation.CredentialRoute;
import io.trireme.operations.settings.SettingsAdoptedException;
import io.trireme.operations.status.Capacity;
import io.trireme.operations.status.ClusterMonitor;
import io.trireme.operations.status.ClusterRoutes;
import io.trireme.operations.status.ElectedLeases;
import io.trireme.operations.status.EtcdCallMetrics;
import io.trireme.operations.status.EtcdMetrics;
import io.trireme.operations.status.OwnHealth;
import io.trireme.operations.status.OwnReport;
import io.trireme.operations.status.StatusRoutes;
import io.trireme.operations.status.StoreReadiness;
import io.trireme.operations.status.VersionMetrics;
import io.trireme.operations.upgrade.Upgrades;
import io.trireme.operations.virtualip.ApiVirtualIp;
import io.trireme.operations.virtualip.PoolRoute;
import io.trireme.protection.archive.Archive;
import io.trireme.protection.archive.ArchiveRoutes;
import io.trireme.protection.archive.ArchiveStatusSource;
import io.trireme.protection.backup.ScheduledBackups;
import io.trireme.protection.encryption.Encryption;
import io.trireme.protection.encryption.SecretsRoutes;
import io.trireme.protection.history.HistoryRoutes;
import io.trireme.protection.timeline.NodePositions;
import io.trireme.protection.timeline.Timeline;
import io.trireme.protection.timeline.TimelineRoute;
import io.trireme.server.console.ConsolePage;
import io.trireme.server.images.ImageSourcesRoute;
import io.trireme.server.monitoring.MonitoringRoutes;
import io.trireme.server.monitoring.ResourceMetrics;
import io.trireme.server.roles.Roles;
import io.trireme.server.roles.Succession;
import io.trireme.server.scheduling.BuiltInScheduler;
import io.trireme.server.scheduling.ExplainRoute;
import io.trireme.server.scheduling.FailoverSurvey;
import io.trireme.server.scheduling.NodeLossExplainer;
import io.trireme.server.scheduling.NodeLossSurvey;
import io.trireme.store.ClusterVersion;
import io.trireme.store.StoreStatus;
import io.trireme.store.etcd.EtcdConfig;
import io.trireme.store.etcd.EtcdLimits;
import io.trireme.store.etcd.EtcdServer;
import io.trireme.store.etcd.EtcdTls;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * One server: store, API server, controller manager and scheduler. {@link #open} starts them in
 * this order, and returns without waiting for a quorum. {@link #close} stops them in reverse order,
 * so that the Leases are released while the store is still open.
 */
public final class Server implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Server.class);

    private final OpenParts parts = new OpenParts();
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
            server.start(config, loaded, clock, random);
            return server;
        } catch (RuntimeException | IOException e) {
            server.close();
            throw e;
        }
    }

    private void start(
            ServerConfig config,
            Optional<ConfigSource.Loaded> loaded,
            InstantSource clock,
            RandomGenerator random)
            throws IOException {
        // First, since it may find the configuration wrong.
        var issuer = TokenSigning.of(config);

        var certificates = CertificateRotation.open(config, clock);
        certificates.keys().follow(issuer.keys());
        var registryConfig = registryConfig(config, certificates).withTokens(issuer);
        var controllerConfig = controllerConfig(config, issuer, certificates.keys());
        var scheduler = BuiltInScheduler.of(config.scheduler());
        var metrics = new SummingRegistry();
        var definitions = BuiltInKinds.definitions();
        var schemas = SchemaCatalog.builtIn();

        var founding = new Founding(config);
        var store = parts.add(founding.openStore(metrics));
        Path home = Path.of(System.getProperty("trireme.home", "."));
        store.reportTrialWhile(() -> Upgrades.isServerOnTrial(home));
        fault = store.fault();
        var settings = parts.add(SettingsWiring.open(loaded, store, clock));
        // Until the operations can say whether an upgrade is in progress.
        store.holdVersionWhile(() -> store.clusterVersion().isAtLeast(ClusterVersion.OPERATIONS));
        var encryption = parts.add(new Encryption(config, store));
        var _ = encryption.fault().thenAccept(fault::complete);
        encryption.start();
        certificates.onChange(config.raftCertificate(), store::reloadTls);
        var health = new OwnHealth(store::health, store.members());
        var sources =
                new ArrayList<MetricSource>(
                        List.of(
                                new EtcdMetrics(store),
                                new VersionMetrics(store),
                                health,
                                certificates.metrics()));
        scheduler.metrics().ifPresent(sources::add);
        var backups = parts.add(ScheduledBackups.start(config, store, clock));
        sources.add(backups);
        var archive = parts.add(Archive.start(config, store, encryption, backups, clock));
        sources.add(archive.metrics());
        config.etcd()
                .map(door -> parts.add(EtcdServer.open(etcdConfig(config, door), store)))
                .ifPresent(etcd -> {
                    sources.add(new EtcdCallMetrics(etcd.metrics()));
                    certificates.onChange(config.etcdCertificate(), etcd::reloadTls);
                });

        var resources =
                parts.add(
                        ResourceApi.open(
                                registryConfig,
                                encryption.store(),
                                definitions,
                                schemas,
                                clock,
                                random,
                                metrics));
        var _ =
                resources
                        .fault()
                        .thenAccept(cause -> roleStopped("the watch cache stopped", cause));
        List<Readiness> ready =
                List.of(new StoreReadiness(store, store::health), resources.readiness());
        BooleanSupplier leadsLog = () -> store.status().role() == StoreStatus.Role.LEADER;
        var kubelets =
                new KubeletClient(
                        registryConfig.others().kubelets(), registryConfig.others().upstream());
        var metricsServer = parts.add(ResourceMetrics.create(config, resources, kubelets, clock));
        sources.add(metricsServer.metrics());
        var monitoring =
                new MonitoringRoutes(
                        config.apiAdvertise(), store.members(), resources.reader(), kubelets);
        var report = new OwnReport(config, TriremeRelease.VERSION, store, health);
        var monitor =
                parts.add(
                        new ClusterMonitor(
                                new ClusterMonitor.Parts(
                                        store,
                                        report,
                                        resources.reader(),
                                        monitoring::findApi,
                                        clock,
                                        random)));
        var status =
                new ClusterRoutes(monitor)
                        .before(
                                new StatusRoutes(
                                        config.name(),
                                        store,
                                        monitor,
                                        ready,
                                        encryption::plaintextReason));
        var losses = new NodeLossExplainer(scheduler, resources.reader(), monitor::quorumWithout);
        monitor.checkNodeLossWith(parts.add(new NodeLossSurvey(losses, resources.reader())));
        var system = new CompletableFuture<ApiClient>();
        var admin = new CompletableFuture<ApiClient>();
        var joins = new JoinRoutes(config, store, resources.reader(), system::join, clock);
        var history =
                new HistoryRoutes(
                        archive.history(),
                        resources.catalog(),
                        resources.reader(),
                        resources.authorizer());
        var operations =
                new OperationWiring(
                        new OperationWiring.Parts(
                                config,
                                store,
                                encryption,
                                resources,
                                monitor,
                                certificates,
                                backups,
                                archive::sealKeys,
                                admin::join,
                                clock),
                        runners,
                        settings);
        ApiHandler routes =
                new ExplainRoute(
                        scheduler, losses, resources.reader(), resources.authorizer(), status);
        routes = new ArchiveRoutes(archive).before(routes);
        routes = new BackupRoutes(config, store, backups).before(routes);
        routes = new MemberRoutes(config, store).before(routes);
        routes = new CertificateRoutes(config, clock).before(routes);
        routes = new CredentialRoute(config.pkiDir(), certificates.keys(), clock).before(routes);
        routes = new SecretsRoutes(encryption, archive::sealKeys).before(routes);
        routes = new ImageSourcesRoute(resources.reader()).before(routes);
        routes = history.before(routes);
        routes = new PoolRoute(config).before(routes);
        var timeline = new Timeline(store, config.clusterId());
        routes = new TimelineRoute(timeline).before(routes);
        routes = monitoring.before(routes);
        routes = joins.before(routes);
        routes = operations.before(routes);
        routes = new TokenRoute(config, admin::join, clock).before(routes);
        routes = new AdministratorRoutes(resources.authorizer()).before(routes);
        routes =
                new PeerForwarding(config, store.members(), monitoring::findApi, metrics)
                        .before(routes);
        var positions = new NodePositions(timeline);
        monitor.add(certificates);
        monitor.add(backups);
        monitor.add(new ArchiveStatusSource(archive::status));
        monitor.add(encryption);
        monitor.add(positions);
        monitor.add(parts.add(FailoverSurvey.open(scheduler, resources.reader())));
        // Before the API server, so that it closes after the clients have been sent away.
        var virtualIp = parts.add(ApiVirtualIp.open(config, random, metrics));
        var api =
                parts.add(
                        ApiServer.open(
                                apiServerConfig(config),
                                new ApiServerParts(
                                        resources.catalog(),
                                        resources,
                                        metricsServer.aggregation(),
                                        resources.reader(),
                                        resources.authorizer(),
                                        OpenApi.of(resources.catalog(), schemas),
                                        resources.tokens(),
                                        List.of(StoreReadiness.liveness(store)),
                                        ready,
                                        leadsLog,
                                        new TreeMap<>(Map.of("trireme", routes)),
                                        metrics,
                                        sources,
                                        clock,
                                        random),
                                operations.rotation().beforeFiles(new ConsolePage()::find),
                                positions::check));
        monitor.add(
                new Capacity(new CapacityMeter(config, api, resources.reader(), metrics)::read));
        api.observeCertificates(operations.rotation()::sawCertificate);
        system.complete(client(api, "system:serviceaccount:kube-system:node-controller"));
        admin.complete(new ApiClient(new LoopbackTransport(api.handler(), OperationWiring.USER)));
        log.atInfo()
                .addKeyValue("server", config.name())
                .addKeyValue("api", config.apiBind())
                .addKeyValue("raft", config.raftBind())
                .log("API server started");

        dryRuns = parts.add(DryRuns.of(resources));
        api.followHealth(store.healthFeed());
        certificates.onChange(config.apiCertificate(), api::reloadTls);
        parts.add(certificates).start();
        settings.start(api, archive, fault);
        monitor.start(api::failingChecks);
        virtualIp.holdWhile(api::ready, () -> store.health().shouldYield());

        var clusterInfo =
                new ClusterInfoAddress(config, resources.reader(), admin.join(), monitoring::apis);
        var leases = new ElectedLeases(resources.reader());
        parts.add(
                new Succession(
                        config.name(),
                        () -> leadsLog.getAsBoolean() && store.members().all().size() > 1,
                        () -> leases.ofComponents(config.scheduler().enabled())));
        var roles =
                new Roles.Parts(
                        config,
                        controllerConfig.compactingNodeClaimsIf(() ->
                                store.clusterVersion().isAtLeast(ClusterVersion.REVOKED_NODES)),
                        store.members(),
                        store::ping,
                        store.healthFeed(),
                        user -> client(api, user),
                        () -> beforeControllers.run());
        parts.add(
                LateStart.when(
                        StartupReadiness.logged(api::failingChecks),
                        List.of(
                                () -> {
                                    founding.record();
                                    backups.serverIsReady();
                                    firstReady.complete(null);
                                    return resources.advertise();
                                },
                                () -> Membership.startRecordingOwnAddress(config, store.members()),
                                () -> new KnownPeers(config).follow(store.members()),
                                () ->
                                        UnhealthyEndpoints.start(
                                                store.healthFeed(),
                                                leadsLog,
                                                resources::excludeEndpoints),
                                () -> ResourceMetrics.start(metricsServer, api, store),
                                () -> {
                                    // The record of the ancestors also marks this as done.
                                    new RestoredProofs(encryption.store())
                                            .withdrawIf(timeline::isNewlyRestored);
                                    return timeline.startRecordingAncestors();
                                },
                                () -> operations.start(leadsLog),
                                () -> operations.startAddons(leadsLog),
                                () -> clusterInfo.start(leadsLog),
                                // Last, so that it is the first to stop: others wait for its
                                // leases.
                                () ->
                                        health.track(
                                                Roles.open(
                                                        roles, scheduler, clock, random, metrics))),
                        cause ->
                                roleStopped(
                                        "controller manager and scheduler failed to start",
                                        cause)));
    }

    /** A server whose components have failed must not appear healthy or keep their Leases. */
    private void roleStopped(String what, Throwable cause) {
        fault.complete(new ComponentStoppedException(what, cause));
    }

    /** The controller manager's configuration, except for its leader election. */
    private static ControllerManagerConfig controllerConfig(
            ServerConfig config, TokenIssuer issuer, LoadedKeys keys) {
        return config.controllers()
                .applyTo(ControllerManagerConfig.of(config.name(), keys.bundle().pem()))
                .withNetwork(config.network())
                .withKeys(
                        new ClusterKeys(
                                keys.findSigner(),
                                Optional.of(TokenSigning.forSecrets(issuer)),
                                Optional.of(() -> keys.bundle().pem())));
    }

    private static ApiClient client(ApiServer api, String user) {
        return new ApiClient(
                new LoopbackTransport(api.handler(), User.of(user, User.AUTHENTICATED)));
    }

    static EtcdConfig etcdConfig(ServerConfig config, EtcdDoor door) {
        var urls = new TreeMap<String, String>();
        door.members().forEach((name, address) -> urls.put(name, "https://" + address));
        return new EtcdConfig(
                config.clusterId(),
                door.bind().socketAddress(),
                urls,
                new EtcdTls(config.etcdCa(), config.etcdCertificate(), config.etcdKey()),
                EtcdLimits.DEFAULT
                        .withRequests(door.limits().requestBytes(), door.limits().operations())
                        .withProgressInterval(door.limits().progressInterval()));
    }

    private static RegistryConfig registryConfig(
            ServerConfig config, CertificateRotation certificates) throws IOException {
        HostPort advertise = config.apiAdvertise();
        var family = config.serviceFamily();
        var address = AdvertisedAddress.of(advertise, family, () -> DefaultRoute.address(family));
        log.atInfo()
                .addKeyValue("address", address.orElse("none"))
                .addKeyValue("advertise", advertise)
                .log("address of this server in the kubernetes Service");
        return RegistryConfig.defaults()
                .withServiceCidr(config.serviceCidr())
                .withAdvertised(address, advertise.port())
                .withListeners(ServerListeners.of(config, address))
                .withIdentity(
                        new RegistryConfig.Identity(
                                config.name(), HostName.find(), advertise.toString()))
                .withAllowPrivileged(config.allowPrivileged())
                .withAuthorization(AuthorizationFile.read(config.authorizationConfig()))
                .withFeatures(config.features())
                .withAdmission(AdmissionWiring.read(config))
                .withUpstream(
                        KubeletAccess.upstream(config),
                        KubeletAccess.kubelets(config, certificates))
                .withFrontProxy(KubeletAccess.frontProxy(config, certificates));
    }

    static ApiServerConfig apiServerConfig(ServerConfig config) {
        var http =
                new HttpServerConfig(
                        config.apiBind().socketAddress(),
                        new HttpServerConfig.TlsFiles(
                                config.apiCertificate(),
                                config.apiKey(),
                                Optional.of(config.clientCa())),
                        HttpServerConfig.Limits.DEFAULT.toBuilder()
                                .connectionsMax(config.apiConnectionsMax())
                                .build());
        var plain = AuditAndAuthentication.addTo(ApiServerConfig.of(http), config);
        var known =
                config.isFrontProxy()
                        ? plain.withFrontProxy(
                                new ApiServerConfig.FrontProxy(
                                        config.frontProxyCa(), ClusterPki.FRONT_PROXY_CLIENT))
                        : plain;
        return config.tokenFile().map(known::withTokenFile).orElse(known);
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
        parts.close();
    }
}
