package io.trireme.server.images;

import static io.trireme.server.images.ImageSourcesPlan.text;

import io.trireme.api.GroupResource;
import io.trireme.api.names.IpAddress;
import io.trireme.api.pod.NodeAddresses;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.api.text.Sha256;
import io.trireme.apiserver.ApiHandler;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.ObjectReader;
import io.trireme.apiserver.User;
import io.trireme.apiserver.authorization.NodeIdentity;
import io.trireme.config.feature.Feature;
import io.trireme.node.kubelet.image.ImageReference;
import io.trireme.node.kubelet.image.ImageSources;
import io.trireme.operations.status.Conditions;

import tools.jackson.databind.JsonNode;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * {@code GET /trireme/v1/image-sources?namespace=&pod=&image=}. The pod's node learns where to get
 * the image. A node that may send it learns the pod's node and the digest, and others learn
 * nothing.
 */
public final class ImageSourcesRoute implements Feature {
    private static final GroupResource PODS = new GroupResource("", "pods");
    private static final GroupResource NODES = new GroupResource("", "nodes");
    private static final int PEERS_MAX = 5;
    private static final Duration TURN_TIMEOUT = Duration.ofSeconds(5);

    private final ObjectReader objects;

    /** A decision parses all pods of a namespace. */
    private final Semaphore turns = new Semaphore(2, true);

    public ImageSourcesRoute(ObjectReader objects) {
        this.objects = objects;
    }

    @Override
    public ApiHandler before(ApiHandler otherPaths) {
        return (request, info, user) ->
                request.path().equals(ImageSources.PATH)
                        ? handle(request, user)
                        : otherPaths.handle(request, info, user);
    }

    private ApiReply handle(ApiRequest request, User user) throws InterruptedException {
        if (!request.method().equals("GET")) {
            throw new ApiStatusException(ApiStatus.methodNotAllowed());
        }
        String caller =
                NodeIdentity.findName(user)
                        .filter(name -> !name.isEmpty())
                        .orElseThrow(() -> denied("only nodes ask for the sources of an image"));
        var query =
                new ImageSources.Query(
                        request.query().text("namespace"),
                        request.query().text("pod"),
                        request.query().text("image"));
        if (!turns.tryAcquire(TURN_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
            throw new ApiStatusException(
                    ApiStatus.tooManyRequests("too many nodes are asking for images"));
        }
        try {
            return ApiReply.json(decide(caller, query).toJson());
        } finally {
            turns.release();
        }
    }

    ImageSources decide(String caller, ImageSources.Query query) {
        Optional<ImageReference> image = ImageReference.parse(query.image());
        if (image.isEmpty() || query.namespace().isEmpty() || query.pod().isEmpty()) {
            throw new ApiStatusException(
                    ApiStatus.badRequest("namespace, pod and a valid image are required"));
        }
        JsonNode pod =
                objects.find(PODS, query.namespace(), query.pod())
                        .orElseThrow(() -> unrelated(caller));
        String node = ImageSourcesPlan.nodeOf(pod);
        var outcome =
                ImageSourcesPlan.plan(
                        pod,
                        image.get(),
                        objects.stream(PODS, query.namespace()),
                        objects.stream(NODES, ""));
        return switch (outcome) {
            case ImageSourcesPlan.Allowed allowed when caller.equals(node) ->
                    new ImageSources(node, allowed.digest(), readyPeers(allowed, node));
            case ImageSourcesPlan.Allowed(var digest, var senders) when senders.contains(caller) ->
                    new ImageSources(node, digest, List.of());
            case ImageSourcesPlan.Denied(var reason) when caller.equals(node) ->
                    throw denied(reason);
            case ImageSourcesPlan.Outcome _ -> throw unrelated(caller);
        };
    }

    private List<ImageSources.Peer> readyPeers(ImageSourcesPlan.Allowed allowed, String node) {
        List<ImageSources.Peer> peers =
                allowed.senders().stream()
                        // Each node gets another order, which spreads the load.
                        .sorted(Comparator.comparing(sender -> Sha256.hex(node + " " + sender)))
                        .flatMap(sender -> objects.find(NODES, "", sender).stream())
                        .filter(Conditions::isReady)
                        .flatMap(sender -> findPeer(sender).stream())
                        .limit(PEERS_MAX)
                        .toList();
        if (peers.isEmpty()) {
            throw denied("none of the nodes that have run it is ready");
        }
        return peers;
    }

    private static Optional<ImageSources.Peer> findPeer(JsonNode node) {
        int port = node.at("/status/daemonEndpoints/kubeletEndpoint/Port").asInt(0);
        return NodeAddresses.of(node).preferred().stream()
                .map(IpAddress::canonical)
                .filter(_ -> port > 0 && port <= 65535)
                .findFirst()
                .map(address ->
                        new ImageSources.Peer(text(node.at("/metadata/name")), address, port));
    }

    private static ApiStatusException unrelated(String caller) {
        return denied("node " + caller + " neither has this pod nor may send its image");
    }

    private static ApiStatusException denied(String reason) {
        return new ApiStatusException(ApiStatus.bare(403, "Forbidden", reason));
    }
}
