package io.trireme.deploy.life;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.GroupResource;
import io.trireme.api.codec.Json;
import io.trireme.api.patch.MergePatch;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ApiHandler;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.ObjectReader;
import io.trireme.apiserver.RequestInfo;
import io.trireme.apiserver.User;
import io.trireme.apiserver.registry.cache.StorageKeys;
import io.trireme.apiserver.registry.object.Fence;
import io.trireme.store.Bytes;
import io.trireme.store.Compare;
import io.trireme.store.Consistency;
import io.trireme.store.KeyRange;
import io.trireme.store.KeyValue;
import io.trireme.store.Operation;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.Transaction;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * A model of the API for ConfigMaps and Secrets. It checks fences and resource versions, and
 * validates nothing.
 */
record KubernetesApi(Store store) implements ApiHandler, ObjectReader {
    private static final String DISCOVERY =
            """
            {"resources": [{"name": "configmaps", "kind": "ConfigMap", "namespaced": true},
                           {"name": "secrets", "kind": "Secret", "namespaced": true}]}\
            """;

    @Override
    public ApiReply handle(ApiRequest request, RequestInfo info, User user) {
        if (request.path().equals("/api/v1")) {
            return ApiReply.json(DISCOVERY.getBytes(UTF_8));
        }
        if (!info.resourceRequest()) {
            throw new AssertionError(request + " is not simulated");
        }
        ObjectNode result = JsonNodeFactory.instance.objectNode();
        if (info.verb().equals("list")) {
            String selector = request.query().text("fieldSelector");
            result.putObject("metadata")
                    .put("resourceVersion", "" + store.currentRevision().value());
            result.putArray("items")
                    .addAll(
                            stream(info.groupResource(), info.namespace())
                                    .filter(one ->
                                            selector.isEmpty()
                                                    || selector.equals(
                                                            "type="
                                                                    + one.path("type")
                                                                            .asString("")))
                                    .toList());
        } else if (!info.resource().equals("namespaces")) {
            result = handleObject(request, info);
        }
        return ApiReply.json(Json.write(result));
    }

    private ObjectNode handleObject(ApiRequest request, RequestInfo info) {
        JsonNode body =
                request.body().length == 0 ? MissingNode.getInstance() : Json.parse(request.body());
        Bytes key =
                StorageKeys.key(
                        info.groupResource(),
                        info.namespace(),
                        body.at("/metadata/name").asString(info.name()));
        Optional<ObjectNode> live =
                read(KeyRange.single(key), Consistency.LINEARIZABLE).stream().findFirst();
        boolean creates = info.verb().equals("create");
        boolean applies = request.query().flag("force");
        require(live.isPresent() || creates || applies, 404, "NotFound");
        require(live.isEmpty() || !creates, 409, "AlreadyExists");
        if (info.verb().equals("get")) {
            return live.orElseThrow();
        }
        String version =
                live.map(one -> one.at("/metadata/resourceVersion").asString()).orElse("0");
        require(
                body.findPath("resourceVersion").asString(version).equals(version),
                409,
                "Conflict");
        if (info.verb().equals("delete")) {
            commit(request, key, version, new Operation.Delete(KeyRange.single(key)));
            return live.orElseThrow();
        }
        var next =
                (ObjectNode)
                        (live.isPresent() ? MergePatch.apply(body, live.get().deepCopy()) : body);
        ObjectNode metadata = next.withObjectProperty("metadata");
        if (live.isEmpty()) {
            metadata.put("uid", UUID.randomUUID().toString()).put("namespace", info.namespace());
            metadata.putArray("managedFields")
                    .addObject()
                    .put("manager", request.query().text("fieldManager"))
                    .put("operation", applies ? "Apply" : "Update");
        }
        metadata.remove("resourceVersion");
        metadata.put(
                "resourceVersion",
                commit(
                        request,
                        key,
                        version,
                        new Operation.Put(key, Bytes.wrap(Json.write(next)))));
        return next;
    }

    private String commit(ApiRequest request, Bytes key, String version, Operation write) {
        var compares = new ArrayList<Compare>();
        compares.add(new Compare.ModRevision(key, new Revision(Long.parseLong(version))));
        Fence.of(request.headers())
                .ifPresent(fence ->
                        compares.add(
                                new Compare.ModRevision(
                                        Bytes.utf8(
                                                "/trireme/fences/"
                                                        + fence.namespace()
                                                        + "/"
                                                        + fence.lease()),
                                        fence.token())));
        var outcome = store.commit(new Transaction(compares, List.of(write), List.of()));
        require(outcome.succeeded(), 409, "Conflict");
        return Long.toString(outcome.revision().value());
    }

    private static void require(boolean condition, int code, String reason) {
        if (!condition) {
            throw new ApiStatusException(ApiStatus.bare(code, reason, reason));
        }
    }

    private List<ObjectNode> read(KeyRange range, Consistency consistency) {
        var objects = new ArrayList<ObjectNode>();
        for (KeyValue entry :
                ((RangeOutcome.Found) store.range(RangeRequest.of(range).with(consistency)))
                        .entries()) {
            var object = (ObjectNode) Json.parse(entry.value().array());
            object.withObjectProperty("metadata")
                    .put("resourceVersion", Long.toString(entry.modified().value()));
            objects.add(object);
        }
        return objects;
    }

    @Override
    public List<ObjectNode> list(GroupResource resource, String namespace) {
        return read(
                KeyRange.prefix(Bytes.utf8(StorageKeys.prefix(resource, namespace))),
                Consistency.SERIALIZABLE);
    }

    @Override
    public Optional<ObjectNode> find(GroupResource resource, String namespace, String name) {
        return read(
                        KeyRange.single(StorageKeys.key(resource, namespace, name)),
                        Consistency.SERIALIZABLE)
                .stream()
                .findFirst();
    }

    @Override
    public AutoCloseable onChange(GroupResource resource, Runnable listener) {
        throw new AssertionError("the watch cache is not simulated");
    }
}
