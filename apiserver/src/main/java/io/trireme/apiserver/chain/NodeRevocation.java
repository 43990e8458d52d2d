package io.trireme.apiserver.chain;

import io.trireme.api.GroupResource;
import io.trireme.api.cache.LruMaps;
import io.trireme.api.kinds.Fields;
import io.trireme.api.nodeclaim.NodeClaim;
import io.trireme.api.nodeclaim.RevokedNodes;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ObjectReader;
import io.trireme.serving.ClientLimits;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * The check of a node's client certificate against its {@link NodeClaim}, and of its pods' tokens,
 * from the watch caches.
 */
public final class NodeRevocation {
    private static final GroupResource CONFIG_MAPS = new GroupResource("", "configmaps");
    private static final GroupResource NODES = new GroupResource("", "nodes");

    private static final GroupResource PODS = new GroupResource("", "pods");
    private static final int CACHE_MAX = ClientLimits.OF_THIS_PROCESS.credentials();

    private final ObjectReader objects;

    /** By node, so that its objects are parsed only when they change. */
    private final Map<String, Parsed> parsed = LruMaps.atMost(CACHE_MAX);

    private final Map<String, Uid> nodeUids = LruMaps.atMost(CACHE_MAX);

    private record Parsed(String version, NodeClaim claim) {}

    private record Uid(String version, String value) {}

    public NodeRevocation(ObjectReader objects) {
        this.objects = objects;
    }

    /**
     * @param issued the certificate's {@code notBefore}
     * @throws ApiStatusException 401 if the certificate is revoked, or 503 if it is about to be
     */
    void check(String node, Instant issued) {
        Optional<Parsed> found = find(node);
        if (found.isEmpty()) {
            return;
        }
        NodeClaim claim = found.get().claim();
        if (claim.revokes(issued)) {
            throw new ApiStatusException(NodeClaim.revocation(node));
        }
        // Not final yet: the cache of Nodes may only be behind that of the claims.
        if (claim.hasLostNode(nodeUid(node)) && !issued.isAfter(claim.lastIssued())) {
            throw new ApiStatusException(
                    ApiStatus.unavailable(
                            "node "
                                    + node
                                    + " was not found; if it was deleted, node-claim-controller will revoke its certificate",
                            1));
        }
    }

    /**
     * @throws ApiStatusException 401 or 503 if a long-running request may not use the credential
     */
    void check(NodeCredential credential) {
        switch (credential) {
            case NodeCredential.Certificate(var node, var issued) -> check(node, issued);
            case NodeCredential.Token token -> {
                if (hasLostNode(token) && !hasPod(token)) {
                    throw new ApiStatusException(
                            ApiStatus.bare(
                                    401,
                                    "Unauthorized",
                                    "the token's node " + token.node() + " was deleted"));
                }
            }
        }
    }

    private boolean hasLostNode(NodeCredential.Token token) {
        String uid = nodeUid(token.node());
        return uid.isEmpty() || (!token.nodeUid().isEmpty() && !uid.equals(token.nodeUid()));
    }

    /** As in Kubernetes, a pod's token outlives the Node, which its kubelet may register again. */
    private boolean hasPod(NodeCredential.Token token) {
        return !token.pod().isEmpty()
                && objects.find(PODS, token.namespace(), token.pod())
                        .filter(pod -> Fields.text(pod, "metadata", "uid").equals(token.podUid()))
                        .filter(pod -> !Fields.has(pod, "metadata", "deletionTimestamp"))
                        .isPresent();
    }

    /** Calls a listener, which must not block, whenever a check may have another result. */
    AutoCloseable onChange(Runnable listener) {
        AutoCloseable claims = objects.onChange(CONFIG_MAPS, listener);
        AutoCloseable nodes = objects.onChange(NODES, listener);
        AutoCloseable pods = objects.onChange(PODS, listener);
        return () -> {
            pods.close();
            claims.close();
            nodes.close();
        };
    }

    private Optional<Parsed> find(String node) {
        String name = NodeClaim.configMapName(node);
        Optional<String> version = objects.findVersion(CONFIG_MAPS, NodeClaim.NAMESPACE, name);
        String shared = RevokedNodes.configMapName(node);
        if (version.isEmpty()) {
            version = objects.findVersion(CONFIG_MAPS, NodeClaim.NAMESPACE, shared);
        }
        if (version.isEmpty()) {
            return Optional.empty();
        }
        Parsed known = parsed.get(node);
        if (known == null || !known.version().equals(version.get())) {
            NodeClaim claim =
                    objects.find(CONFIG_MAPS, NodeClaim.NAMESPACE, name)
                            .map(map -> NodeClaim.parse(key -> Fields.text(map, "data", key)))
                            .orElseGet(() -> revoked(shared).claim(node));
            known = new Parsed(version.get(), claim);
            parsed.put(node, known);
        }
        return Optional.of(known);
    }

    /** Empty if there is no such Node. */
    private String nodeUid(String node) {
        String version = objects.findVersion(NODES, "", node).orElse("");
        Uid known = nodeUids.get(node);
        if (known == null || !known.version().equals(version)) {
            known =
                    new Uid(
                            version,
                            objects.find(NODES, "", node)
                                    .map(one -> Fields.text(one, "metadata", "uid"))
                                    .orElse(""));
            nodeUids.put(node, known);
        }
        return known.value();
    }

    private RevokedNodes revoked(String name) {
        return RevokedNodes.parse(
                objects.find(CONFIG_MAPS, NodeClaim.NAMESPACE, name)
                        .map(map -> Fields.text(map, "data", RevokedNodes.KEY))
                        .orElse(""));
    }
}
