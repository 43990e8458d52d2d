package io.trireme.controllers.certificates;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.trireme.api.nodeclaim.NodeClaim;
import io.trireme.api.nodeclaim.RevokedNodes;
import io.trireme.client.DeleteOptions;
import io.trireme.client.informer.Informer;
import io.trireme.controllers.loop.LeaderTerm;

import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The move of a revoked claim into {@link RevokedNodes}. The line is written before the claim is
 * deleted, so a reader that checks the claim first always finds one of them.
 */
record ClaimCompaction(Informer<ConfigMap> claims, LeaderTerm term) {
    /** A stale claim does no harm: its revocation was made, and only its version is deleted. */
    void move(String node, ConfigMap claim) throws InterruptedException {
        var configMaps = term.client().resource(ConfigMap.class);
        String name = RevokedNodes.configMapName(node);
        Optional<ConfigMap> object = configMaps.find(NodeClaim.NAMESPACE, name);
        RevokedNodes stored = StoredClaim.revoked(object);
        if (!stored.claim(node).revokes(plan(claim).stored().validFrom().minusSeconds(1))) {
            var lines = new TreeMap<>(stored.validFrom());
            Instant now = term.clock().instant();
            lines.keySet().removeIf(one -> NodeClaimPlan.hasExpired(stored.claim(one), now));
            // Take the ConfigMap's other claims along, or a backlog would rewrite it for each.
            for (ConfigMap other : claims.list()) {
                String otherNode = other.getData().getOrDefault(NodeClaim.NODE_KEY, "");
                if (RevokedNodes.configMapName(otherNode).equals(name)
                        && plan(other).isCompactable()) {
                    add(lines, otherNode, other);
                }
            }
            add(lines, node, claim);
            ConfigMap wanted =
                    new ConfigMapBuilder(object.orElseGet(ConfigMap::new))
                            .editOrNewMetadata()
                            .withNamespace(NodeClaim.NAMESPACE)
                            .withName(name)
                            .endMetadata()
                            .addToData(RevokedNodes.KEY, new RevokedNodes(lines).text())
                            .build();
            ConfigMap _ =
                    object.isPresent() ? configMaps.update(wanted) : configMaps.create(wanted);
        }
        boolean _ = configMaps.delete(claim, DeleteOptions.onlyVersion(claim));
    }

    private void add(TreeMap<String, Instant> lines, String node, ConfigMap claim) {
        lines.merge(
                node,
                plan(claim).stored().validFrom(),
                (one, other) -> Collections.max(List.of(one, other)));
    }

    private NodeClaimPlan plan(ConfigMap claim) {
        return NodeClaimPlan.of(Optional.of(claim), Optional.empty(), term.clock().instant());
    }
}
