package io.trireme.server.images;

import io.trireme.api.pod.PodOrigin;
import io.trireme.node.kubelet.image.ImageReference;

import tools.jackson.databind.JsonNode;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The choice of a digest for a pod's image, and of the nodes that may send it. Pure.
 *
 * <p>A node may send an image only if it has run it for a sibling: a pod of the same namespace that
 * names the same image and has no pull secret that this pod lacks. A node writes its pods' statuses
 * and its own, and one token joins any number of workers. So only servers' nodes say which digest a
 * tag has.
 */
final class ImageSourcesPlan {
    private static final Pattern DIGEST = Pattern.compile("(?:^|@)(sha256:[0-9a-f]{64})$");

    /** A node cannot set this label on itself. */
    private static final String SERVER_LABEL = "node-role.kubernetes.io/control-plane";

    private static final Map<String, String> STATUS_FIELDS =
            new TreeMap<>(
                    Map.of(
                            "containers", "containerStatuses",
                            "initContainers", "initContainerStatuses",
                            "ephemeralContainers", "ephemeralContainerStatuses"));

    sealed interface Outcome {}

    /**
     * @param senders they need not be ready
     */
    record Allowed(String digest, SortedSet<String> senders) implements Outcome {}

    record Denied(String reason) implements Outcome {}

    private ImageSourcesPlan() {}

    /**
     * @param neighbours the pods of the pod's namespace
     * @param nodes all Nodes; read only for a tag
     */
    static Outcome plan(
            JsonNode pod,
            ImageReference image,
            Stream<? extends JsonNode> neighbours,
            Stream<? extends JsonNode> nodes) {
        if (!mayFetch(pod, image)) {
            return new Denied(
                    "the pod has no container with this image and the policy IfNotPresent");
        }
        var reports = new TreeMap<String, SortedSet<String>>();
        neighbours
                .filter(other -> isSibling(other, pod))
                .forEach(other -> {
                    for (String digest : reportedDigests(other, image)) {
                        reports.computeIfAbsent(digest, _ -> new TreeSet<>()).add(nodeOf(other));
                    }
                });
        if (reports.isEmpty()) {
            return new Denied(
                    "no other node has run it for a pod of this namespace with the same pull secrets");
        }
        SortedSet<String> digests =
                image.findDigest().isPresent()
                        ? reports.navigableKeySet()
                        : digestsOnServers(image, reports, nodes);
        if (digests.size() != 1) {
            return new Denied(
                    (digests.isEmpty()
                                    ? "no server's node has its tag"
                                    : "the servers' nodes report different digests for its tag")
                            + "; name the image by its digest");
        }
        return reports.containsKey(digests.first())
                ? new Allowed(digests.first(), reports.get(digests.first()))
                : new Denied("no node has run the digest that the servers' nodes have for its tag");
    }

    /**
     * @param reports the nodes of the siblings, by the digest that they ran
     */
    private static SortedSet<String> digestsOnServers(
            ImageReference image,
            Map<String, SortedSet<String>> reports,
            Stream<? extends JsonNode> nodes) {
        var digests = new TreeSet<String>();
        nodes.filter(node -> node.at("/metadata/labels").has(SERVER_LABEL))
                .forEach(node -> {
                    String name = text(node.at("/metadata/name"));
                    digests.addAll(listedDigests(node, image));
                    reports.keySet().stream()
                            .filter(digest -> reports.get(digest).contains(name))
                            .forEach(digests::add);
                });
        return digests;
    }

    static String nodeOf(JsonNode pod) {
        return text(pod.at("/spec/nodeName"));
    }

    private static boolean mayFetch(JsonNode pod, ImageReference image) {
        return !isMirror(pod)
                && !Set.of("Succeeded", "Failed").contains(text(pod.at("/status/phase")))
                && STATUS_FIELDS.keySet().stream()
                        .flatMap(field -> pod.path("spec").path(field).valueStream())
                        .anyMatch(container ->
                                names(container.path("image"), image)
                                        && text(container.path("imagePullPolicy"))
                                                .equals("IfNotPresent"));
    }

    private static boolean isSibling(JsonNode other, JsonNode pod) {
        return !isMirror(other)
                && !nodeOf(other).isEmpty()
                && !nodeOf(other).equals(nodeOf(pod))
                && pullSecrets(pod).containsAll(pullSecrets(other));
    }

    /** A node can create a mirror pod with any image, in any namespace. */
    private static boolean isMirror(JsonNode pod) {
        return pod.at("/metadata/annotations").has(PodOrigin.MIRROR);
    }

    private static Set<String> pullSecrets(JsonNode pod) {
        return pod.at("/spec/imagePullSecrets")
                .valueStream()
                .map(secret -> text(secret.path("name")))
                .collect(Collectors.toSet());
    }

    private static List<String> reportedDigests(JsonNode pod, ImageReference image) {
        return STATUS_FIELDS.entrySet().stream()
                .flatMap(fields -> statuses(pod, fields.getKey(), fields.getValue(), image))
                // After a change of the spec, the status may still be that of the former image.
                .filter(status ->
                        pod.at("/metadata/generation").asLong(0) == 1
                                || names(status.path("image"), image)
                                || names(status.path("imageID"), image))
                .flatMap(status -> findDigest(status.path("imageID"), image).stream())
                .toList();
    }

    private static Stream<JsonNode> statuses(
            JsonNode pod, String specField, String statusField, ImageReference image) {
        Set<String> containers =
                pod.path("spec")
                        .path(specField)
                        .valueStream()
                        .filter(container -> names(container.path("image"), image))
                        .map(container -> text(container.path("name")))
                        .collect(Collectors.toSet());
        return pod.path("status")
                .path(statusField)
                .valueStream()
                .filter(status -> containers.contains(text(status.path("name"))));
    }

    /** The digests that a Node's status has beside the tag. */
    private static List<String> listedDigests(JsonNode node, ImageReference image) {
        String tag = image.canonical();
        return node.at("/status/images")
                .valueStream()
                .map(entry -> entry.path("names"))
                .filter(names -> names.valueStream().anyMatch(name -> text(name).equals(tag)))
                .flatMap(JsonNode::valueStream)
                .flatMap(name -> findDigest(name, image).stream())
                .toList();
    }

    private static boolean names(JsonNode name, ImageReference image) {
        return ImageReference.parse(text(name))
                .filter(parsed -> parsed.canonical().equals(image.canonical()))
                .isPresent();
    }

    /**
     * The digest that a runtime's name for this image supports. Another repository's digest says
     * nothing about a tag: anyone can publish an index with the same image for one platform, and
     * other content for the rest.
     */
    private static Optional<String> findDigest(JsonNode name, ImageReference image) {
        var found = DIGEST.matcher(text(name));
        if (!found.find()) {
            return Optional.empty();
        }
        String digest = found.group(1);
        boolean related = text(name).equals(digest) || names(name, image.withDigest(digest));
        return image.findDigest().or(() -> Optional.of(digest).filter(_ -> related));
    }

    static String text(JsonNode value) {
        return value.stringValueOpt().orElse("");
    }
}
