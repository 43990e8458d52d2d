package io.trireme.controllers;

import static java.util.Objects.requireNonNull;

import io.trireme.controllers.horizontalpodautoscaler.AutoscalerConfig;
import io.trireme.controllers.nodelifecycle.NodeLifecycleConfig;
import io.trireme.controllers.podgc.PodGcConfig;
import io.trireme.controllers.spread.SpreadConfig;
import io.trireme.election.ElectionConfig;

import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/**
 * The configuration of a controller manager.
 *
 * @param election the Lease that decides which manager is active
 */
public record ControllerManagerConfig(
        ElectionConfig election, Selection selection, Cluster cluster, Rules rules) {
    public static final String LEASE_NAMESPACE = "kube-system";
    public static final String LEASE_NAME = "kube-controller-manager";
    public static final int WORKERS = 5;

    private static final int WORKERS_MAX = 100;

    public ControllerManagerConfig {
        requireNonNull(election, "election");
        requireNonNull(selection, "selection");
        requireNonNull(cluster, "cluster");
        requireNonNull(rules, "rules");
    }

    /** The names of all controllers, as in kube-controller-manager. */
    public static List<String> controllerNames() {
        return Controllers.NAMES;
    }

    /**
     * The selection of controllers and their concurrency.
     *
     * @param disabled the names of those that do not run
     * @param workers the number of keys that one controller syncs concurrently
     */
    public record Selection(SortedSet<String> disabled, int workers) {
        public Selection {
            disabled = Collections.unmodifiableSortedSet(new TreeSet<>(disabled));
            for (String name : disabled) {
                if (!Controllers.NAMES.contains(name)) {
                    throw new IllegalArgumentException(
                            "unknown controller "
                                    + name
                                    + "; the controllers are "
                                    + String.join(", ", Controllers.NAMES));
                }
            }
            if (workers < 1 || workers > WORKERS_MAX) {
                throw new IllegalArgumentException(
                        "workers " + workers + " not in 1.." + WORKERS_MAX);
            }
        }
    }

    /**
     * The CA certificates, address ranges and signers that controllers use.
     *
     * @param rootCertificates PEM of the CA that signs the API server's certificate
     * @param network the address ranges
     * @param keys the signers of certificates and tokens
     * @param compactsNodeClaims whether the cluster version allows that
     */
    public record Cluster(
            String rootCertificates,
            NetworkConfig network,
            ClusterKeys keys,
            BooleanSupplier compactsNodeClaims) {
        public Cluster {
            requireNonNull(rootCertificates, "rootCertificates");
            requireNonNull(network, "network");
            requireNonNull(keys, "keys");
        }

        /** A cluster whose version is unknown, and so allows no compaction. */
        public Cluster(String rootCertificates, NetworkConfig network, ClusterKeys keys) {
            this(rootCertificates, network, keys, () -> false);
        }
    }

    /** The timeouts and limits of individual controllers. */
    public record Rules(
            NodeLifecycleConfig nodeLifecycle,
            PodGcConfig podGc,
            AutoscalerConfig autoscaler,
            SpreadConfig spread) {
        public Rules {
            requireNonNull(nodeLifecycle, "nodeLifecycle");
            requireNonNull(podGc, "podGc");
            requireNonNull(autoscaler, "autoscaler");
            requireNonNull(spread, "spread");
        }
    }

    /**
     * All controllers with default times.
     *
     * @param identity of this candidate, such as its server's name
     */
    public static ControllerManagerConfig of(String identity, String rootCertificates) {
        return new ControllerManagerConfig(
                ElectionConfig.of(LEASE_NAMESPACE, LEASE_NAME, identity),
                new Selection(new TreeSet<>(), WORKERS),
                new Cluster(rootCertificates, NetworkConfig.NONE, ClusterKeys.NONE),
                new Rules(
                        NodeLifecycleConfig.DEFAULT,
                        PodGcConfig.DEFAULT,
                        AutoscalerConfig.DEFAULT,
                        SpreadConfig.OFF));
    }

    public ControllerManagerConfig withElection(ElectionConfig changed) {
        return new ControllerManagerConfig(changed, selection, cluster, rules);
    }

    public ControllerManagerConfig withDisabled(SortedSet<String> names) {
        var changed = new Selection(names, selection.workers());
        return new ControllerManagerConfig(election, changed, cluster, rules);
    }

    public ControllerManagerConfig withNetwork(NetworkConfig changed) {
        return with(
                new Cluster(
                        cluster.rootCertificates(),
                        changed,
                        cluster.keys(),
                        cluster.compactsNodeClaims()));
    }

    public ControllerManagerConfig withKeys(ClusterKeys changed) {
        return with(
                new Cluster(
                        cluster.rootCertificates(),
                        cluster.network(),
                        changed,
                        cluster.compactsNodeClaims()));
    }

    public ControllerManagerConfig compactingNodeClaimsIf(BooleanSupplier allowed) {
        return with(
                new Cluster(
                        cluster.rootCertificates(), cluster.network(), cluster.keys(), allowed));
    }

    private ControllerManagerConfig with(Cluster changed) {
        return new ControllerManagerConfig(election, selection, changed, rules);
    }

    public ControllerManagerConfig withNodeLifecycle(NodeLifecycleConfig changed) {
        return with(new Rules(changed, rules.podGc(), rules.autoscaler(), rules.spread()));
    }

    public ControllerManagerConfig withPodGc(PodGcConfig changed) {
        return with(new Rules(rules.nodeLifecycle(), changed, rules.autoscaler(), rules.spread()));
    }

    public ControllerManagerConfig withAutoscaler(AutoscalerConfig changed) {
        return with(new Rules(rules.nodeLifecycle(), rules.podGc(), changed, rules.spread()));
    }

    public ControllerManagerConfig withSpread(SpreadConfig changed) {
        return with(new Rules(rules.nodeLifecycle(), rules.podGc(), rules.autoscaler(), changed));
    }

    private ControllerManagerConfig with(Rules changed) {
        return new ControllerManagerConfig(election, selection, cluster, changed);
    }
}
