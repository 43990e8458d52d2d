package io.trireme.apiserver.registry;

import static io.trireme.apiserver.authorization.References.CLAIMS;
import static io.trireme.apiserver.authorization.References.SECRETS;
import static io.trireme.apiserver.authorization.References.VOLUMES;

import io.trireme.api.GroupResource;
import io.trireme.api.kinds.Fields;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.authorization.NodeGraph;
import io.trireme.apiserver.authorization.References;
import io.trireme.apiserver.authorization.References.Reference;
import io.trireme.apiserver.registry.cache.CachedObject;
import io.trireme.apiserver.registry.cache.Scope;
import io.trireme.apiserver.registry.cache.WatchCache;
import io.trireme.apiserver.registry.object.StoredObject;
import io.trireme.apiserver.registry.read.Listing;
import io.trireme.store.StoreException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;

/**
 * The Node authorizer's graph, built on the watch caches.
 *
 * <p>Each node has the set of objects that its pods refer to, so a decision is a hash lookup. When
 * a pod changes, the feed only drops its node's set. The node's next request rebuilds it from the
 * pod cache's index by node, and parses just the versions that it has not seen.
 */
final class CachedNodeGraph implements NodeGraph, WatchCache.GroupListener {
    private static final Logger log = LoggerFactory.getLogger(CachedNodeGraph.class);
    private static final GroupResource PODS = new GroupResource("", "pods");
    private static final String NODE_NAME = "spec.nodeName";

    private final Map<GroupResource, WatchCache> caches;
    private final Listing listing;

    /** A mirror pod has no edges: its node wrote it, and could name any Secret. */
    private final ParsedEdges podEdges =
            new ParsedEdges(pod -> References.isMirror(pod) ? Set.of() : References.ofPod(pod));

    private final ParsedEdges claimEdges = new ParsedEdges(References::ofClaim);
    private final ParsedEdges volumeEdges = new ParsedEdges(References::ofVolume);

    /** An entry is added before the pods are read, so a change in between removes it. */
    private final Map<String, AtomicReference<Set<Reference>>> byNode = new ConcurrentHashMap<>();

    private CachedNodeGraph(Map<GroupResource, WatchCache> caches, Listing listing) {
        this.caches = caches;
        this.listing = listing;
    }

    static NodeGraph over(Map<GroupResource, WatchCache> caches, Listing listing) {
        var graph = new CachedNodeGraph(caches, listing);
        Optional.ofNullable(caches.get(PODS)).ifPresent(pods -> pods.onGroupChange(graph));
        return graph;
    }

    @Override
    public void changed(String node) {
        byNode.remove(node);
    }

    @Override
    public void reloaded() {
        byNode.clear();
    }

    @Override
    public boolean connects(String node, GroupResource resource, String namespace, String name) {
        var object = new Reference(resource, namespace, name);
        return switch (resource.resource()) {
            case "pods" ->
                    find(object)
                            .filter(pod -> node.equals(pod.fields().get(NODE_NAME)))
                            .isPresent();
            case "volumeattachments", "resourceslices" ->
                    find(object)
                            .flatMap(StoredObject::findTree)
                            .filter(tree -> node.equals(Fields.text(tree, "spec", "nodeName")))
                            .isPresent();
            case "persistentvolumes" ->
                    edges(volumeEdges, object).stream()
                            .anyMatch(claim ->
                                    claim.resource().equals(CLAIMS) && usedByPod(node, claim));
            case String _ ->
                    usedByPod(node, object)
                            || (resource.equals(SECRETS) && usedByVolume(node, object));
        };
    }

    private boolean usedByPod(String node, Reference object) {
        return referencesOf(node).contains(object);
    }

    private Set<Reference> referencesOf(String node) {
        var entry = byNode.computeIfAbsent(node, _ -> new AtomicReference<>());
        var references = entry.get();
        if (references == null) {
            var pods = caches.get(PODS).snapshot().of(new Scope.Group(node, ""));
            references =
                    pods.stream()
                            .flatMap(pod -> podEdges.of(pod).stream())
                            .collect(Collectors.toUnmodifiableSet());
            entry.set(references);
            if (pods.isEmpty()) {
                // No event would ever remove it, and a review can name any node.
                byNode.remove(node, entry);
            }
        }
        return references;
    }

    /** A volume's Secret may be in any namespace. */
    private boolean usedByVolume(String node, Reference secret) {
        return referencesOf(node).stream()
                .filter(claim -> claim.resource().equals(CLAIMS))
                .anyMatch(claim -> volumeNeeds(claim, secret));
    }

    /** Any user can write a claim's volumeName, so the volume must name the claim too. */
    private boolean volumeNeeds(Reference claim, Reference secret) {
        return edges(claimEdges, claim).stream()
                .filter(volume -> volume.resource().equals(VOLUMES))
                .map(volume -> edges(volumeEdges, volume))
                .anyMatch(needs -> needs.contains(claim) && needs.contains(secret));
    }

    private Set<Reference> edges(ParsedEdges parsed, Reference from) {
        return find(from).map(parsed::of).orElse(Set.of());
    }

    private Optional<CachedObject> find(Reference object) {
        String path =
                object.namespace().isEmpty()
                        ? object.name()
                        : object.namespace() + "/" + object.name();
        return Optional.ofNullable(caches.get(object.resource()))
                .flatMap(cache -> cache.find(path));
    }

    @Override
    public boolean catchUp() {
        try {
            listing.awaitPresent();
            return true;
        } catch (ApiStatusException | StoreException e) {
            log.atDebug().setCause(e).log("node authorizer could not catch up");
            return false;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
