package io.trireme.controllers.certificates;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Node;
import io.trireme.api.nodeclaim.NodeClaim;
import io.trireme.client.ObjectKey;
import io.trireme.client.informer.Informer;
import io.trireme.client.informer.InformerOptions;
import io.trireme.client.informer.RequiredInformers;
import io.trireme.client.queue.WorkQueue;
import io.trireme.controllers.loop.ControlLoop;
import io.trireme.controllers.loop.Handlers;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.loop.QueueLoop;

import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Binds each claim to its Node, and revokes its certificates when that Node is deleted. */
public final class NodeClaimLoop {
    public static final String NAME = "node-claim-controller";

    private final Informer<ConfigMap> claims;
    private final Informer<Node> nodes;
    private final BooleanSupplier compacts;
    private final LeaderTerm term;

    private NodeClaimLoop(
            Informer<ConfigMap> claims,
            Informer<Node> nodes,
            BooleanSupplier compacts,
            LeaderTerm term) {
        this.compacts = compacts;
        this.claims = claims;
        this.nodes = nodes;
        this.term = term;
    }

    /**
     * @param compacts whether every server reads compacted claims
     */
    public static ControlLoop of(
            RequiredInformers informers,
            Informer<Node> nodes,
            BooleanSupplier compacts,
            int workers,
            MetricRegistry metrics) {
        WorkQueue<ObjectKey> queue = QueueLoop.queue(NAME, metrics);
        Informer<ConfigMap> claims =
                informers.informer(
                        ConfigMap.class,
                        new InformerOptions(NodeClaim.NAMESPACE, NodeClaim.LABEL + "=true", ""));
        claims.addHandler(
                Handlers.each(claim ->
                        Optional.ofNullable(claim.getData().get(NodeClaim.NODE_KEY))
                                .map(ObjectKey::clusterScoped)
                                .ifPresent(queue::add)));
        nodes.addHandler(Handlers.each(node -> queue.add(ObjectKey.of(node))));
        return QueueLoop.of(
                NAME,
                workers,
                queue,
                term -> new NodeClaimLoop(claims, nodes, compacts, term)::reconcile);
    }

    private Optional<Duration> reconcile(ObjectKey node) throws InterruptedException {
        Optional<ConfigMap> object = claims.find(StoredClaim.key(node.name()));
        var cached = NodeClaimPlan.of(object, nodes.find(node), term.clock().instant());
        if (!cached.current().equals(cached.stored())) {
            var claim = StoredClaim.read(term, node.name());
            claim.write(term, claim.plan().current());
        } else if (cached.isCompactable() && compacts.getAsBoolean()) {
            new ClaimCompaction(claims, term).move(node.name(), object.orElseThrow());
        }
        return cached.findNextCheck();
    }
}
