package io.trireme.controllers.certificates;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.Node;
import io.trireme.api.nodeclaim.NodeClaim;
import io.trireme.api.nodeclaim.RevokedNodes;
import io.trireme.client.DeleteOptions;
import io.trireme.client.ObjectKey;
import io.trireme.controllers.loop.LeaderTerm;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Instant;
import java.util.Optional;

/** A node's claim as the API has it now. Caches do not do: a stale one could revoke a live node. */
record StoredClaim(String node, Optional<ConfigMap> object, NodeClaimPlan plan) {
    private static final Logger log = LoggerFactory.getLogger(StoredClaim.class);

    static ObjectKey key(String node) {
        return new ObjectKey(NodeClaim.NAMESPACE, NodeClaim.configMapName(node));
    }

    /** Reads the Node last, so that it is at least as new as the claim. */
    static StoredClaim read(LeaderTerm term, String node) throws InterruptedException {
        Optional<ConfigMap> object = term.client().resource(ConfigMap.class).find(key(node));
        Optional<ConfigMap> compacted =
                object.isPresent()
                        ? Optional.empty()
                        : term.client()
                                .resource(ConfigMap.class)
                                .find(NodeClaim.NAMESPACE, RevokedNodes.configMapName(node));
        Optional<Node> found = term.client().resource(Node.class).find("", node);
        Instant now = term.clock().instant();
        return new StoredClaim(
                node,
                object,
                object.isPresent()
                        ? NodeClaimPlan.of(object, found, now)
                        : NodeClaimPlan.of(revoked(compacted).claim(node), found, now));
    }

    static RevokedNodes revoked(Optional<ConfigMap> object) {
        return RevokedNodes.parse(
                object.map(one -> one.getData().get(RevokedNodes.KEY)).orElse(""));
    }

    /** Replaces the claim, and fails with a conflict if it has changed since it was read. */
    void write(LeaderTerm term, NodeClaim next) throws InterruptedException {
        if (next.equals(plan.stored())) {
            return;
        }
        var configMaps = term.client().resource(ConfigMap.class);
        if (next.equals(NodeClaim.NONE)) {
            if (object.isPresent()) {
                boolean _ =
                        configMaps.delete(object.get(), DeleteOptions.onlyVersion(object.get()));
            }
            return;
        }
        ConfigMap wanted =
                new ConfigMapBuilder(object.orElseGet(ConfigMap::new))
                        .editOrNewMetadata()
                        .withNamespace(NodeClaim.NAMESPACE)
                        .withName(NodeClaim.configMapName(node))
                        .addToLabels(NodeClaim.LABEL, "true")
                        .endMetadata()
                        .withData(next.data(node))
                        .build();
        ConfigMap _ = object.isPresent() ? configMaps.update(wanted) : configMaps.create(wanted);
        if (plan.stored().isHeld() && next.revokes(plan.stored().lastIssued())) {
            log.atInfo().addKeyValue("node", node).log("revoked the node's client certificates");
        }
    }
}
