package io.trireme.server;

import com.codahale.metrics.MetricRegistry;

import io.trireme.api.TriremeRelease;
import io.trireme.api.kinds.catalog.BuiltInKinds;
import io.trireme.api.schema.SchemaCatalog;
import io.trireme.apiserver.ObjectReader;
import io.trireme.apiserver.User;
import io.trireme.apiserver.metrics.LabelledMetrics;
import io.trireme.apiserver.metrics.SummingRegistry;
import io.trireme.apiserver.registry.ResourceApi;
import io.trireme.apiserver.registry.connect.KubeletClient;
import io.trireme.apiserver.server.ApiServer;
import io.trireme.client.ApiClient;
import io.trireme.config.ConfigSource;
import io.trireme.config.ServerConfig;
import io.trireme.config.loopback.LoopbackTransport;
import io.trireme.controllers.ControllerManagerConfig;
import io.trireme.operations.certificates.CertificateRotation;
import io.trireme.operations.status.ClusterMonitor;
import io.trireme.operations.status.EtcdCallMetrics;
import io.trireme.operations.status.OwnHealth;
import io.trireme.operations.status.OwnReport;
import io.trireme.protection.archive.Archive;
import io.trireme.protection.backup.ScheduledBackups;
import io.trireme.protection.encryption.Encryption;
import io.trireme.server.monitoring.MonitoringRoutes;
import io.trireme.server.scheduling.BuiltInScheduler;
import io.trireme.store.StoreStatus;
import io.trireme.store.etcd.EtcdServer;
import io.trireme.store.ratis.RatisStore;

import java.io.IOException;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * What a server's features are built on: its keys, its store with the copies of it, the Kubernetes
 * resources and the view of the cluster.
 *
 * @param api completes when the API server is open
 */
record Core(
        ServerConfig config,
        InstantSource clock,
        RandomGenerator random,
        MetricRegistry metrics,
        CertificateRotation certificates,
        ControllerManagerConfig controllers,
        BuiltInScheduler scheduler,
        RatisStore store,
        OwnHealth health,
        SettingsWiring settings,
        Encryption encryption,
        ScheduledBackups backups,
        Archive archive,
        ResourceApi resources,
        AuthorizationFile authorization,
        KubeletClient kubelets,
        MonitoringRoutes monitoring,
        ClusterMonitor monitor,
        CompletableFuture<ApiServer> api) {

    /** Opens the parts in their order, and adds them to the features. */
    static Core open(
            ServerConfig config,
            Optional<ConfigSource.Loaded> loaded,
            InstantSource clock,
            RandomGenerator random,
            Features features,
            StartPhases phases)
            throws IOException {
        // These come first, since they may find the configuration wrong.
        var issuer = TokenSigning.of(config);
        var certificates = features.add(CertificateRotation.open(config, clock));
        certificates.keys().follow(issuer.keys());
        features.addMetrics(certificates.metrics());
        var reloads = new LabelledMetrics();
        features.addMetrics(reloads);
        var authorization =
                features.closing(new AuthorizationFile(config.authorizationConfig(), reloads));
        var registry =
                ComponentConfigs.registry(config, certificates)
                        .withTokens(issuer)
                        .withAuthorization(authorization.initial());
        var controllers = ComponentConfigs.controllers(config, issuer, certificates.keys());
        var scheduler = BuiltInScheduler.of(config.scheduler());
        scheduler.metrics().ifPresent(features::addMetrics);
        var metrics = new SummingRegistry();
        phases.ended("configuration");

        var member = features.add(StoreMember.open(config, metrics));
        var store = member.store();
        certificates.onChange(config.raftCertificate(), store::reloadTls);
        phases.ended("store");
        // The members elect a leader meanwhile.
        var definitions = BuiltInKinds.definitions();
        var schemas = SchemaCatalog.builtIn();
        phases.ended("schemas");

        var settings = features.add(SettingsWiring.open(loaded, store, clock));
        var encryption = features.add(new Encryption(config, store));
        var _ = encryption.fault().thenAccept(store.fault()::complete);
        encryption.start();
        var backups = features.add(ScheduledBackups.start(config, store, clock));
        // Not after readiness: a key rotation may compact the history before, and readiness may
        // never come.
        var archive = features.closing(Archive.start(config, store, encryption, backups, clock));
        if (config.etcd().isPresent()) {
            var etcdConfig = ComponentConfigs.etcd(config, config.etcd().get());
            var etcd = features.closing(EtcdServer.open(etcdConfig, store));
            features.addMetrics(new EtcdCallMetrics(etcd.metrics()));
            certificates.onChange(config.etcdCertificate(), etcd::reloadTls);
        }

        phases.ended("services");

        var resources =
                features.closing(
                        ResourceApi.open(
                                registry,
                                encryption.store(),
                                definitions,
                                schemas,
                                clock,
                                random,
                                metrics));
        var reader = resources.reader();
        var kubelets =
                new KubeletClient(registry.others().kubelets(), registry.others().upstream());
        var monitoring =
                features.add(
                        new MonitoringRoutes(
                                config.apiAdvertise(), store.members(), reader, kubelets));
        var report = new OwnReport(config, TriremeRelease.VERSION, store, member.health());
        var monitor =
                features.closing(
                        new ClusterMonitor(
                                new ClusterMonitor.Parts(
                                        store,
                                        report,
                                        reader,
                                        monitoring::findApi,
                                        clock,
                                        random)));
        phases.ended("resources");
        return new Core(
                config,
                clock,
                random,
                metrics,
                certificates,
                controllers,
                scheduler,
                store,
                member.health(),
                settings,
                encryption,
                backups,
                archive,
                resources,
                authorization,
                kubelets,
                monitoring,
                monitor,
                new CompletableFuture<>());
    }

    ObjectReader reader() {
        return resources.reader();
    }

    boolean isRaftLeader() {
        return store.status().role() == StoreStatus.Role.LEADER;
    }

    /** Returns a client of this server. It blocks until the API server is open. */
    ApiClient client(User user) {
        return new ApiClient(new LoopbackTransport(api.join().handler(), user));
    }

    ApiClient client(String user) {
        return client(User.of(user, User.AUTHENTICATED));
    }

    /** Returns a client with every right. It blocks until the API server is open. */
    ApiClient admin() {
        return client(OperationWiring.USER);
    }
}
