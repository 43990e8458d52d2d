package io.trireme.node.offline;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiStream;
import io.trireme.client.ObjectKey;
import io.trireme.client.json.ObjectCodec;
import io.trireme.node.RestoredVersion;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The responses that the saved state gives in place of a server. Each is read from its file. */
final class RestoredState {
    /**
     * A token that no server accepts. Client libraries refuse to start without one. It counts as
     * issued in 1970 for ten seconds, so the kubelet keeps asking for the next.
     */
    static final String PLACEHOLDER_TOKEN =
            base64("{\"alg\":\"none\"}")
                    + "."
                    + base64("{\"iss\":\"trireme-offline\",\"iat\":0,\"exp\":10}")
                    + ".offline";

    private final StateFiles files;
    private final String nodeName;
    private final ServerContact contact;
    private final Supplier<List<Pod>> runningPods;

    /**
     * @param runningPods the kubelet's pods with their latest status
     */
    RestoredState(
            StateFiles files,
            String nodeName,
            ServerContact contact,
            Supplier<List<Pod>> runningPods) {
        this.files = files;
        this.nodeName = nodeName;
        this.contact = contact;
        this.runningPods = runningPods;
    }

    static ApiResponse token() {
        var request = JsonNodeFactory.instance.objectNode();
        request.putObject("status").put("token", PLACEHOLDER_TOKEN);
        return response(201, request);
    }

    /** Empty if it was not saved, which says nothing about whether it exists. */
    Optional<ApiResponse> find(SavedRead read) {
        return findObjects(read.key())
                .map(objects -> read.isList() ? list(objects) : single(objects));
    }

    Optional<ApiStream> findWatch(SavedRead read) {
        return findObjects(read.key())
                .map(objects ->
                        read.key().resource().equals("endpointslices")
                                ? watchSlices(objects)
                                : new RestoredWatch(contact, List::of).beginningWith(objects));
    }

    private RestoredWatch watchSlices(List<ObjectNode> saved) {
        var local = new LocalEndpoints(nodeName, podUids(), publishingNotReady());
        List<Pod> pods = runningPods.get();
        return new RestoredWatch(contact, () -> local.changes(runningPods.get()))
                .beginningWith(
                        saved.stream()
                                .map(tree -> ObjectCodec.fromTree(tree, EndpointSlice.class))
                                .map(slice -> local.add(slice, pods))
                                .toList());
    }

    private Set<String> podUids() {
        return pods().stream()
                .map(pod -> pod.at("/metadata/uid").asString(""))
                .collect(Collectors.toSet());
    }

    private Set<ObjectKey> publishingNotReady() {
        return files.read(StateKey.ofCollection(Service.class, "")).orElse(List.of()).stream()
                .filter(service -> service.at("/spec/publishNotReadyAddresses").asBoolean(false))
                .map(service -> ObjectKey.of(ObjectCodec.fromTree(service, Service.class)))
                .collect(Collectors.toSet());
    }

    private Optional<List<ObjectNode>> findObjects(StateKey key) {
        Optional<List<ObjectNode>> found =
                key.resource().equals(StateKey.PODS) ? Optional.of(pods()) : files.read(key);
        for (ObjectNode object : found.orElse(List.of())) {
            if (object.path("metadata") instanceof ObjectNode metadata) {
                metadata.put("resourceVersion", RestoredVersion.FIRST);
            }
        }
        return found;
    }

    /** The rules apply again, since another release may have saved the pods. */
    private List<ObjectNode> pods() {
        try {
            return files.readAll(StateKey.PODS).stream()
                    .filter(pod -> ResumablePods.isCandidate(ObjectCodec.fromTree(pod, Pod.class)))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot list the saved pods", e);
        }
    }

    private static ApiResponse list(List<ObjectNode> objects) {
        var list = JsonNodeFactory.instance.objectNode();
        list.putObject("metadata").put("resourceVersion", RestoredVersion.FIRST);
        list.putArray("items").addAll(objects);
        return response(200, list);
    }

    private static ApiResponse single(List<ObjectNode> objects) {
        if (!objects.isEmpty()) {
            return response(200, objects.getFirst());
        }
        return response(
                404,
                JsonNodeFactory.instance
                        .objectNode()
                        .put("kind", "Status")
                        .put("code", 404)
                        .put("reason", "NotFound")
                        .put("message", "the object did not exist when the node saved its state"));
    }

    private static ApiResponse response(int status, JsonNode body) {
        return new ApiResponse(status, new TreeMap<>(), ObjectCodec.write(body));
    }

    private static String base64(String text) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(text.getBytes(UTF_8));
    }
}
