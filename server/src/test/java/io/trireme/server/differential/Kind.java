package io.trireme.server.differential;

import java.util.List;

/** The kinds that are watched and compared. */
enum Kind {
    NODE("/api/v1", "nodes"),
    VOLUME("/api/v1", "persistentvolumes"),
    CLAIM("/api/v1", "persistentvolumeclaims"),
    POD("/api/v1", "pods"),
    SERVICE("/api/v1", "services"),
    ENDPOINT_SLICE("/apis/discovery.k8s.io/v1", "endpointslices"),
    DEPLOYMENT("/apis/apps/v1", "deployments"),
    REPLICA_SET("/apis/apps/v1", "replicasets"),
    STATEFUL_SET("/apis/apps/v1", "statefulsets"),
    DAEMON_SET("/apis/apps/v1", "daemonsets"),
    REVISION("/apis/apps/v1", "controllerrevisions"),
    JOB("/apis/batch/v1", "jobs"),
    BUDGET("/apis/policy/v1", "poddisruptionbudgets");

    /** The workloads and budgets. */
    static final List<Kind> RECONCILED =
            List.of(DEPLOYMENT, REPLICA_SET, STATEFUL_SET, DAEMON_SET, JOB, BUDGET);

    private final String root;
    private final String plural;

    Kind(String root, String plural) {
        this.root = root;
        this.plural = plural;
    }

    boolean namespaced() {
        return this != NODE && this != VOLUME;
    }

    /** The path of all objects of this kind. */
    String path() {
        return root + "/" + plural;
    }

    String path(String namespace) {
        return namespaced() ? root + "/namespaces/" + namespace + "/" + plural : path();
    }
}
