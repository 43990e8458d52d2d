package io.trireme.controllers.clusterroleaggregation;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.rbac.ClusterRole;
import io.fabric8.kubernetes.api.model.rbac.PolicyRule;
import io.trireme.client.ObjectKey;
import io.trireme.client.ResourceClient;
import io.trireme.client.informer.Informer;
import io.trireme.client.informer.RequiredInformers;
import io.trireme.client.json.ObjectCodec;
import io.trireme.client.queue.WorkQueue;
import io.trireme.controllers.loop.ControlLoop;
import io.trireme.controllers.loop.Handlers;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.loop.QueueLoop;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Writes the rules of aggregated ClusterRoles, whoever else has set them. */
public final class ClusterRoleAggregationLoop {
    public static final String NAME = "clusterrole-aggregation-controller";

    private final Informer<ClusterRole> cache;
    private final ResourceClient<ClusterRole> roles;

    private ClusterRoleAggregationLoop(Informer<ClusterRole> cache, LeaderTerm term) {
        this.cache = cache;
        this.roles = term.client().resource(ClusterRole.class);
    }

    /** The controller, watching from now on. */
    public static ControlLoop of(RequiredInformers informers, int workers, MetricRegistry metrics) {
        WorkQueue<ObjectKey> queue = QueueLoop.queue(NAME, metrics);
        Informer<ClusterRole> cache = informers.informer(ClusterRole.class);
        // A change of any role, its labels too, may concern every aggregated one; those are few.
        cache.addHandler(
                Handlers.each(_ ->
                        cache.list().stream()
                                .filter(AggregationPlan::isAggregated)
                                .forEach(role -> queue.add(ObjectKey.of(role)))));
        return QueueLoop.of(
                NAME,
                workers,
                queue,
                term -> new ClusterRoleAggregationLoop(cache, term)::reconcile);
    }

    private Optional<Duration> reconcile(ObjectKey key) throws InterruptedException {
        Optional<ClusterRole> cached = cache.find(key).filter(AggregationPlan::isAggregated);
        if (cached.isEmpty()) {
            return Optional.empty();
        }
        List<PolicyRule> rules = AggregationPlan.rules(cached.get(), cache.list());
        if (!rules.equals(AggregationPlan.rules(cached.get()))) {
            ClusterRole _ = roles.apply(key, body(key, rules), "", NAME);
        }
        return Optional.empty();
    }

    /** An apply without rules removes those of the last one. */
    private static byte[] body(ObjectKey key, List<PolicyRule> rules) {
        var role = new LinkedHashMap<String, Object>();
        role.put("apiVersion", "rbac.authorization.k8s.io/v1");
        role.put("kind", "ClusterRole");
        role.put("metadata", Map.of("name", key.name()));
        if (!rules.isEmpty()) {
            role.put("rules", rules);
        }
        return ObjectCodec.write(role);
    }
}
