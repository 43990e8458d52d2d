package io.trireme.controllers;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequest;
import io.trireme.client.informer.Informer;
import io.trireme.client.informer.RequiredInformers;
import io.trireme.client.informer.SharedInformers;
import io.trireme.controllers.accounttoken.LegacyTokenLoop;
import io.trireme.controllers.accounttoken.TokenSecretLoop;
import io.trireme.controllers.accounttoken.TokenSecrets;
import io.trireme.controllers.admissionpolicystatus.AdmissionPolicyStatusLoop;
import io.trireme.controllers.attachdetach.AttachDetachLoop;
import io.trireme.controllers.bootstraptoken.ClusterInfoLoop;
import io.trireme.controllers.bootstraptoken.ExpiredTokenLoop;
import io.trireme.controllers.cache.ClusterCaches;
import io.trireme.controllers.cache.MetadataCaches;
import io.trireme.controllers.certificates.ApprovalLoop;
import io.trireme.controllers.certificates.CleaningLoop;
import io.trireme.controllers.certificates.NodeClaimLoop;
import io.trireme.controllers.certificates.SigningLoop;
import io.trireme.controllers.clusterroleaggregation.ClusterRoleAggregationLoop;
import io.trireme.controllers.cronjob.CronJobLoop;
import io.trireme.controllers.daemonset.DaemonSetLoop;
import io.trireme.controllers.deployment.DeploymentLoop;
import io.trireme.controllers.disruption.DisruptionLoop;
import io.trireme.controllers.endpoints.EndpointsLoop;
import io.trireme.controllers.endpointslice.EndpointSliceLoop;
import io.trireme.controllers.endpointslicemirroring.MirrorLoop;
import io.trireme.controllers.ephemeralvolume.EphemeralVolumeLoop;
import io.trireme.controllers.fence.FencedFailoverLoop;
import io.trireme.controllers.garbagecollector.GarbageCollectorLoop;
import io.trireme.controllers.horizontalpodautoscaler.HorizontalPodAutoscalerLoop;
import io.trireme.controllers.job.JobLoop;
import io.trireme.controllers.loadbalancer.LoadBalancerLoop;
import io.trireme.controllers.localvolume.LocalProvisionerLoop;
import io.trireme.controllers.loop.ControlLoop;
import io.trireme.controllers.loop.TerminatingNamespaces;
import io.trireme.controllers.namespace.NamespaceLoop;
import io.trireme.controllers.networkpolicy.NetworkPolicyLoop;
import io.trireme.controllers.nodeipam.NodeIpamLoop;
import io.trireme.controllers.nodelifecycle.NodeLifecycleLoop;
import io.trireme.controllers.podgc.PodGcLoop;
import io.trireme.controllers.replicaset.ReplicaSetLoop;
import io.trireme.controllers.replicationcontroller.ReplicationControllerLoop;
import io.trireme.controllers.resourceclaim.ResourceClaimLoop;
import io.trireme.controllers.resourcequota.ResourceQuotaLoop;
import io.trireme.controllers.rootca.RootCaLoop;
import io.trireme.controllers.serviceaccount.ServiceAccountLoop;
import io.trireme.controllers.spread.SpreadLoop;
import io.trireme.controllers.statefulset.StatefulSetLoop;
import io.trireme.controllers.tainteviction.DeviceTaintEvictionLoop;
import io.trireme.controllers.tainteviction.TaintEvictionLoop;
import io.trireme.controllers.ttl.TtlLoop;
import io.trireme.controllers.ttlafterfinished.TtlAfterFinishedLoop;
import io.trireme.controllers.volumebinding.VolumeBindingLoop;
import io.trireme.controllers.volumeprotection.AttributesClassProtectionLoop;
import io.trireme.controllers.volumeprotection.ClaimProtectionLoop;
import io.trireme.controllers.volumeprotection.VolumeProtectionLoop;

import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/** Every controller. Each also needs an entry in {@link ControllerAccounts}. */
final class Controllers {
    /**
     * @param configured whether it has anything to do
     */
    private record Entry(
            String name,
            Predicate<ControllerManagerConfig> configured,
            Function<ControllerParts, ControlLoop> maker) {
        Entry(String name, Function<ControllerParts, ControlLoop> maker) {
            this(name, _ -> true, maker);
        }

        Controller make(
                ControllerManagerConfig config,
                SharedInformers informers,
                MetadataCaches metadata,
                TerminatingNamespaces terminating,
                MetricRegistry metrics) {
            var own = new RequiredInformers(informers);
            var parts = new ControllerParts(config, ClusterCaches.of(own), metadata, own, metrics);
            return new Controller(maker.apply(parts), own, terminating)
                    .actingAs(ControllerAccounts.findUser(name));
        }
    }

    private static final List<Entry> ALL =
            List.of(
                    new Entry(
                            DeploymentLoop.NAME,
                            p -> DeploymentLoop.of(p.caches(), p.workers(), p.metrics())),
                    new Entry(
                            ReplicaSetLoop.NAME,
                            p -> ReplicaSetLoop.of(p.caches(), p.workers(), p.metrics())),
                    new Entry(
                            ReplicationControllerLoop.NAME,
                            p ->
                                    ReplicationControllerLoop.of(
                                            p.caches(), p.informers(), p.workers(), p.metrics())),
                    new Entry(
                            StatefulSetLoop.NAME,
                            p ->
                                    StatefulSetLoop.of(
                                            p.caches(), p.informers(), p.workers(), p.metrics())),
                    new Entry(
                            DaemonSetLoop.NAME,
                            p ->
                                    DaemonSetLoop.of(
                                            p.caches(), p.informers(), p.workers(), p.metrics())),
                    new Entry(JobLoop.NAME, p -> JobLoop.of(p.caches(), p.workers(), p.metrics())),
                    new Entry(
                            CronJobLoop.NAME,
                            p ->
                                    CronJobLoop.of(
                                            p.caches(), p.informers(), p.workers(), p.metrics())),
                    new Entry(
                            TtlAfterFinishedLoop.NAME,
                            p -> TtlAfterFinishedLoop.of(p.caches(), p.workers(), p.metrics())),
                    new Entry(
                            EndpointsLoop.NAME,
                            p -> EndpointsLoop.of(p.caches(), p.workers(), p.metrics())),
                    new Entry(
                            EndpointSliceLoop.NAME,
                            p -> EndpointSliceLoop.of(p.caches(), p.workers(), p.metrics())),
                    new Entry(
                            MirrorLoop.NAME,
                            p -> MirrorLoop.of(p.caches(), p.workers(), p.metrics())),
                    new Entry(
                            NetworkPolicyLoop.NAME,
                            p ->
                                    NetworkPolicyLoop.of(
                                            p.caches(), p.informers(), p.workers(), p.metrics())),
                    new Entry(
                            LoadBalancerLoop.NAME,
                            config -> config.cluster().network().loadBalancerPool().isPresent(),
                            p ->
                                    LoadBalancerLoop.of(
                                            p.caches(),
                                            p.network().loadBalancerPool().orElseThrow(),
                                            p.metrics())),
                    new Entry(
                            NamespaceLoop.NAME,
                            p ->
                                    NamespaceLoop.of(
                                            p.caches(), p.metadata(), p.workers(), p.metrics())),
                    new Entry(
                            ServiceAccountLoop.NAME,
                            p -> ServiceAccountLoop.of(p.caches(), p.workers(), p.metrics())),
                    new Entry(
                            RootCaLoop.NAME,
                            p ->
                                    RootCaLoop.of(
                                            p.caches(),
                                            p.rootCertificates(),
                                            p.workers(),
                                            p.metrics())),
                    new Entry(
                            ApprovalLoop.NAME,
                            p ->
                                    ApprovalLoop.of(
                                            requests(p),
                                            p.caches().services(),
                                            p.keys().certificates(),
                                            p.rootCertificates(),
                                            p.workers(),
                                            p.metrics())),
                    new Entry(
                            SigningLoop.NAME,
                            p ->
                                    SigningLoop.of(
                                            requests(p),
                                            p.keys().certificates(),
                                            p.config().election().identity(),
                                            p.rootCertificates(),
                                            p.workers(),
                                            p.metrics())),
                    new Entry(
                            NodeClaimLoop.NAME,
                            p ->
                                    NodeClaimLoop.of(
                                            p.informers(),
                                            p.caches().nodes(),
                                            p.config().cluster().compactsNodeClaims(),
                                            p.workers(),
                                            p.metrics())),
                    new Entry(CleaningLoop.NAME, p -> CleaningLoop.of(requests(p), p.metrics())),
                    new Entry(
                            TokenSecretLoop.NAME,
                            config -> config.cluster().keys().tokens().isPresent(),
                            p ->
                                    TokenSecretLoop.of(
                                            p.caches(),
                                            TokenSecrets.informer(p.informers()),
                                            p.rootCertificates(),
                                            p.keys().tokens().orElseThrow(),
                                            p.workers(),
                                            p.metrics())),
                    new Entry(
                            LegacyTokenLoop.NAME,
                            p ->
                                    LegacyTokenLoop.of(
                                            p.caches(),
                                            TokenSecrets.informer(p.informers()),
                                            p.metrics())),
                    new Entry(
                            ClusterInfoLoop.NAME,
                            p -> ClusterInfoLoop.of(p.informers(), p.metrics())),
                    new Entry(
                            ExpiredTokenLoop.NAME,
                            p -> ExpiredTokenLoop.of(p.informers(), p.metrics())),
                    new Entry(
                            VolumeBindingLoop.NAME,
                            p -> VolumeBindingLoop.of(p.caches(), p.informers(), p.metrics())),
                    new Entry(
                            ClaimProtectionLoop.NAME,
                            p ->
                                    ClaimProtectionLoop.of(
                                            p.caches(), p.informers(), p.workers(), p.metrics())),
                    new Entry(
                            VolumeProtectionLoop.NAME,
                            p -> VolumeProtectionLoop.of(p.informers(), p.workers(), p.metrics())),
                    new Entry(
                            AttributesClassProtectionLoop.NAME,
                            p -> AttributesClassProtectionLoop.of(p.informers(), p.metrics())),
                    new Entry(
                            EphemeralVolumeLoop.NAME,
                            p ->
                                    EphemeralVolumeLoop.of(
                                            p.caches(), p.informers(), p.workers(), p.metrics())),
                    new Entry(
                            ResourceClaimLoop.NAME,
                            p -> ResourceClaimLoop.of(p.informers(), p.workers(), p.metrics())),
                    new Entry(
                            DeviceTaintEvictionLoop.NAME,
                            p ->
                                    DeviceTaintEvictionLoop.of(
                                            p.informers(), p.workers(), p.metrics())),
                    new Entry(
                            AttachDetachLoop.NAME,
                            p ->
                                    AttachDetachLoop.of(
                                            p.caches(), p.informers(), p.workers(), p.metrics())),
                    new Entry(
                            LocalProvisionerLoop.NAME,
                            p -> LocalProvisionerLoop.of(p.caches(), p.informers(), p.metrics())),
                    new Entry(
                            NodeLifecycleLoop.NAME,
                            p ->
                                    NodeLifecycleLoop.of(
                                            p.caches(),
                                            p.config().rules().nodeLifecycle(),
                                            p.workers(),
                                            p.metrics())),
                    new Entry(
                            NodeIpamLoop.NAME,
                            config -> config.cluster().network().clusterCidrs().isPresent(),
                            p ->
                                    NodeIpamLoop.of(
                                            p.caches(),
                                            p.network().clusterCidrs().orElseThrow(),
                                            p.network().podNetwork(),
                                            p.metrics())),
                    new Entry(TtlLoop.NAME, p -> TtlLoop.of(p.caches(), p.workers(), p.metrics())),
                    new Entry(
                            TaintEvictionLoop.NAME,
                            p -> TaintEvictionLoop.of(p.caches(), p.workers(), p.metrics())),
                    new Entry(
                            FencedFailoverLoop.NAME,
                            p ->
                                    FencedFailoverLoop.of(
                                            p.caches(), p.informers(), p.workers(), p.metrics())),
                    new Entry(
                            PodGcLoop.NAME,
                            p ->
                                    PodGcLoop.of(
                                            p.caches(),
                                            p.informers(),
                                            p.config().rules().podGc(),
                                            p.metrics())),
                    new Entry(
                            SpreadLoop.NAME,
                            p ->
                                    SpreadLoop.of(
                                            p.caches(),
                                            p.informers(),
                                            p.config().rules().spread(),
                                            p.metrics())),
                    new Entry(
                            DisruptionLoop.NAME,
                            p ->
                                    DisruptionLoop.of(
                                            p.caches(),
                                            p.informers(),
                                            p.metadata(),
                                            p.workers(),
                                            p.metrics())),
                    new Entry(
                            ResourceQuotaLoop.NAME,
                            p ->
                                    ResourceQuotaLoop.of(
                                            p.caches().pods(),
                                            p.caches().services(),
                                            p.informers(),
                                            p.metadata(),
                                            p.workers(),
                                            p.metrics())),
                    new Entry(
                            HorizontalPodAutoscalerLoop.NAME,
                            p ->
                                    HorizontalPodAutoscalerLoop.of(
                                            p.caches().pods(),
                                            p.informers(),
                                            p.metadata(),
                                            p.config().rules().autoscaler(),
                                            p.workers(),
                                            p.metrics())),
                    new Entry(
                            ClusterRoleAggregationLoop.NAME,
                            p ->
                                    ClusterRoleAggregationLoop.of(
                                            p.informers(), p.workers(), p.metrics())),
                    new Entry(
                            AdmissionPolicyStatusLoop.NAME,
                            p ->
                                    AdmissionPolicyStatusLoop.of(
                                            p.informers(), p.metadata(), p.workers(), p.metrics())),
                    new Entry(
                            GarbageCollectorLoop.NAME,
                            p -> GarbageCollectorLoop.of(p.metadata(), p.workers(), p.metrics())));

    /** The names by which controllers can be disabled. */
    static final List<String> NAMES = ALL.stream().map(Entry::name).toList();

    private Controllers() {}

    private static Informer<CertificateSigningRequest> requests(ControllerParts parts) {
        return parts.informers().informer(CertificateSigningRequest.class);
    }

    /** Makes all that have something to do and are not disabled; they watch from now on. */
    static List<Controller> make(
            ControllerManagerConfig config,
            SharedInformers informers,
            MetadataCaches metadata,
            MetricRegistry metrics) {
        var terminating = TerminatingNamespaces.of(informers);
        return ALL.stream()
                .filter(entry -> !config.selection().disabled().contains(entry.name()))
                .filter(entry -> entry.configured().test(config))
                .map(entry -> entry.make(config, informers, metadata, terminating, metrics))
                .toList();
    }
}
