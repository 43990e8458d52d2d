package io.trireme.protection.importing;

import io.trireme.api.discovery.ApiServiceSpecs;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The keys and objects that describe the old control plane, and that Trireme's replaces. */
final class OldControlPlane {
    static final List<String> COMPONENTS =
            List.of("etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler");

    private static final Set<String> LEASES =
            Set.of(
                    "kube-controller-manager",
                    "kube-scheduler",
                    "k3s",
                    "k3s-etcd",
                    "k3s-cloud-controller-manager");

    private static final Set<String> CONFIG_MAPS =
            Set.of("kube-public/cluster-info", "kube-system/extension-apiserver-authentication");

    private OldControlPlane() {}

    /** Whether a key is bookkeeping of kube-apiserver or k3s, and not an API object. */
    static boolean isInternal(String key) {
        return key.equals("compact_rev_key")
                || key.equals("/registry/health")
                || Stream.of(
                                "/registry/masterleases/",
                                "/registry/peerserverleases/",
                                "/registry/ranges/",
                                "/bootstrap/",
                                "k3s/")
                        .anyMatch(key::startsWith);
    }

    static boolean isStaticPod(ImportedObject object) {
        return object.type().equals("pods")
                && object.namespace().equals("kube-system")
                && !object.annotation("kubernetes.io/config.mirror").isEmpty()
                && COMPONENTS.contains(object.label("component"));
    }

    static boolean owns(ImportedObject object) {
        return switch (object.type()) {
            case "pods" -> isStaticPod(object);
            case "endpoints", "endpointslices.discovery.k8s.io" ->
                    object.path().equals("default/kubernetes");
            case "configmaps" -> CONFIG_MAPS.contains(object.path());
            case "leases.coordination.k8s.io" ->
                    object.namespace().equals("kube-system")
                            && (LEASES.contains(object.name())
                                    || object.label("apiserver.kubernetes.io/identity")
                                            .equals("kube-apiserver"));
            case "apiservices.apiregistration.k8s.io" ->
                    object.label(ApiServiceSpecs.LABEL).equals(ApiServiceSpecs.ON_START);
            case "etcdsnapshotfiles.k3s.cattle.io" -> true;
            default -> false;
        };
    }
}
