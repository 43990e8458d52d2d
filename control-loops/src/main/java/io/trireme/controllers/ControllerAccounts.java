package io.trireme.controllers;

import static java.util.Map.entry;

import java.util.Map;
import java.util.Optional;

/**
 * The service account in {@code kube-system} under which each controller acts. The names are
 * Kubernetes'. The API server's bootstrap policy binds each account to {@code
 * system:controller:ACCOUNT}, and to {@code trireme:controller:ACCOUNT} where it needs more.
 */
final class ControllerAccounts {
    /** As in Kubernetes, it has no account and acts as the controller manager itself. */
    private static final String TOKEN_CONTROLLER = "serviceaccount-token-controller";

    private static final Map<String, String> BY_CONTROLLER =
            Map.ofEntries(
                    entry("bootstrap-signer-controller", "bootstrap-signer"),
                    entry(
                            "certificatesigningrequest-approving-controller",
                            "certificate-controller"),
                    entry("certificatesigningrequest-cleaner-controller", "certificate-controller"),
                    entry("certificatesigningrequest-signing-controller", "certificate-controller"),
                    entry(
                            "clusterrole-aggregation-controller",
                            "clusterrole-aggregation-controller"),
                    entry("cronjob-controller", "cronjob-controller"),
                    entry("daemonset-controller", "daemon-set-controller"),
                    entry("deployment-controller", "deployment-controller"),
                    entry("device-taint-eviction-controller", "device-taint-eviction-controller"),
                    entry("disruption-controller", "disruption-controller"),
                    entry("endpoints-controller", "endpoint-controller"),
                    entry("endpointslice-controller", "endpointslice-controller"),
                    entry(
                            "endpointslice-mirroring-controller",
                            "endpointslicemirroring-controller"),
                    entry("ephemeral-volume-controller", "ephemeral-volume-controller"),
                    entry("fenced-failover-controller", "fenced-failover-controller"),
                    entry("garbage-collector-controller", "generic-garbage-collector"),
                    entry("horizontal-pod-autoscaler-controller", "horizontal-pod-autoscaler"),
                    entry("job-controller", "job-controller"),
                    entry(
                            "legacy-serviceaccount-token-cleaner-controller",
                            "legacy-service-account-token-cleaner"),
                    entry("local-volume-provisioner-controller", "local-volume-provisioner"),
                    entry("namespace-controller", "namespace-controller"),
                    entry("network-policy-controller", "network-policy-controller"),
                    entry("node-claim-controller", "certificate-controller"),
                    entry("node-ipam-controller", "node-controller"),
                    entry("node-lifecycle-controller", "node-controller"),
                    entry("persistentvolume-attach-detach-controller", "attachdetach-controller"),
                    entry("persistentvolume-binder-controller", "persistent-volume-binder"),
                    entry("persistentvolume-expander-controller", "expand-controller"),
                    entry("persistentvolume-protection-controller", "pv-protection-controller"),
                    entry(
                            "persistentvolumeclaim-protection-controller",
                            "pvc-protection-controller"),
                    entry("pod-garbage-collector-controller", "pod-garbage-collector"),
                    entry("replica-spread-controller", "replica-spread-controller"),
                    entry("replicaset-controller", "replicaset-controller"),
                    entry("replicationcontroller-controller", "replication-controller"),
                    entry("resourceclaim-controller", "resource-claim-controller"),
                    entry("resourcequota-controller", "resourcequota-controller"),
                    entry("root-ca-certificate-publisher-controller", "root-ca-cert-publisher"),
                    entry("service-lb-controller", "service-controller"),
                    entry("serviceaccount-controller", "service-account-controller"),
                    entry("statefulset-controller", "statefulset-controller"),
                    entry("taint-eviction-controller", "node-controller"),
                    entry("token-cleaner-controller", "token-cleaner"),
                    entry("ttl-after-finished-controller", "ttl-after-finished-controller"),
                    entry("ttl-controller", "ttl-controller"),
                    entry(
                            "validatingadmissionpolicy-status-controller",
                            "validatingadmissionpolicy-status-controller"),
                    entry(
                            "volumeattributesclass-protection-controller",
                            "volumeattributesclass-protection-controller"));

    private ControllerAccounts() {}

    /** The user name of a controller's account; empty if it acts as the controller manager. */
    static Optional<String> findUser(String controller) {
        if (controller.equals(TOKEN_CONTROLLER)) {
            return Optional.empty();
        }
        String account = BY_CONTROLLER.get(controller);
        if (account == null) {
            throw new IllegalStateException(controller + " has no entry in ControllerAccounts");
        }
        return Optional.of("system:serviceaccount:kube-system:" + account);
    }
}
