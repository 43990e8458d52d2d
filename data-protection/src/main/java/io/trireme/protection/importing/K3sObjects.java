package io.trireme.protection.importing;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The objects of k3s' built-in controllers and add-ons. */
final class K3sObjects {
    static final String LOAD_BALANCER_FINALIZER = "service.kubernetes.io/load-balancer-cleanup";

    private static final String OWNER = "objectset.rio.cattle.io/owner-";

    /** The role that lets users read metrics is in another manifest, and stays. */
    private static final Set<String> METRICS_MANIFESTS =
            Set.of(
                    "auth-delegator",
                    "auth-reader",
                    "resource-reader",
                    "metrics-apiservice",
                    "metrics-server-deployment",
                    "metrics-server-service");

    private K3sObjects() {}

    /**
     * Whether an object is part of the packaged metrics-server, which cannot verify the kubelet on
     * a server.
     */
    static boolean isMetricsServer(ImportedObject object) {
        return object.annotation(OWNER + "gvk").equals("k3s.cattle.io/v1, Kind=Addon")
                && METRICS_MANIFESTS.contains(object.annotation(OWNER + "name"))
                && object.name().contains("metrics");
    }

    /** The namespace and name of the Service that a DaemonSet of ServiceLB serves. */
    static Optional<String> findBalancedService(ImportedObject daemonSet) {
        String prefix = "svccontroller.k3s.cattle.io/";
        return Optional.of(daemonSet.label(prefix + "svcname"))
                .filter(name -> !name.isEmpty())
                .map(name -> daemonSet.label(prefix + "svcnamespace") + "/" + name);
    }

    /** The finalizers that would block the object's deletion once k3s has stopped. */
    static List<String> deadFinalizers(ImportedObject object, Set<String> balancedServices) {
        return switch (object.type()) {
            case "nodes" ->
                    List.of(
                            "wrangler.cattle.io/node",
                            "wrangler.cattle.io/managed-etcd-controller");
            case "services" ->
                    balancedServices.contains(object.path())
                            ? List.of(LOAD_BALANCER_FINALIZER)
                            : List.of();
            default -> List.of();
        };
    }
}
