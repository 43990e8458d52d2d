package io.trireme.client.testing;

import static java.util.Objects.requireNonNull;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiStream;
import io.trireme.client.ApiTransport;
import io.trireme.client.ResourceType;
import io.trireme.client.json.ObjectCodec;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * A small in-memory API server for any kind, without schemas. Thread-safe.
 *
 * <p>It implements resourceVersions, conflicts, uids, generations, finalizers, graceful deletion of
 * bound pods, the status subresource, bindings, selectors on any field, and watches with bookmarks
 * and initial events. Like Trireme's server, it rejects writes with a stale fence. Any object with
 * {@code spec.replicas} has a scale subresource.
 *
 * <p>It has no defaults, validation or handling of owner references. Strategic merge patches and
 * applies are treated as merge patches, so they replace lists, except for {@code
 * $deleteFromPrimitiveList}.
 */
public final class FakeApiServer implements ApiTransport {
    private final FakeStorage storage;
    private final List<FakeStream> streams = new ArrayList<>();
    private final List<ApiCall> calls = new CopyOnWriteArrayList<>();
    private final List<Consumer<ApiCall>> interceptors = new CopyOnWriteArrayList<>();
    private boolean initialEvents = true;

    public FakeApiServer(InstantSource clock) {
        this.storage = new FakeStorage(requireNonNull(clock, "clock"), this::publish);
    }

    /**
     * Registers a hook that runs before each call, on the caller's thread and without the server's
     * lock. It may throw to fail the call, or block to delay it.
     */
    public void intercept(Consumer<ApiCall> interceptor) {
        interceptors.add(interceptor);
    }

    public void clearInterceptors() {
        interceptors.clear();
    }

    /** Returns all calls so far, in order of arrival. */
    public List<ApiCall> calls() {
        return List.copyOf(calls);
    }

    /** Makes the server reject {@code sendInitialEvents}, as older servers do. */
    public synchronized void refuseInitialEvents() {
        initialEvents = false;
    }

    /** Compacts the history, so a watch from an earlier revision gets 410. */
    public synchronized void compact() {
        storage.compact();
    }

    /** Ends all watches cleanly, as a stopping server does. */
    public synchronized void endWatches() {
        streams.forEach(FakeStream::end);
        streams.clear();
    }

    /** Breaks all watches, as a lost connection does. */
    public synchronized void breakWatches() {
        streams.forEach(FakeStream::breakOff);
        streams.clear();
    }

    /** Sends each watch a bookmark with the current revision. */
    public synchronized void sendBookmarks() {
        streams.forEach(stream -> stream.bookmark(storage.revision(), false));
    }

    public synchronized long revision() {
        return storage.revision();
    }

    /** Creates an object, bypassing the interceptors, and returns it as stored. */
    public synchronized <T extends HasMetadata> T add(T object) {
        @SuppressWarnings("unchecked") // The class of an object of type T is a class of T.
        var type = (Class<T>) object.getClass();
        return add(ResourceType.of(type), object);
    }

    /** {@link #add(HasMetadata)} for a resource known at run time only. */
    public synchronized <T extends HasMetadata> T add(ResourceType<T> resource, T object) {
        String namespace = object.getMetadata().getNamespace();
        var request =
                FakeRequest.parse(resource.collectionPath(namespace == null ? "" : namespace));
        return ObjectCodec.fromTree(
                storage.create(request, (ObjectNode) ObjectCodec.toTree(object)), resource.type());
    }

    /** The stored objects of a kind, by namespace and name. */
    public synchronized <T extends HasMetadata> List<T> stored(Class<T> type) {
        var resource = ResourceType.of(type);
        return storage.select(FakeRequest.parse(resource.collectionPath(""))).stream()
                .map(tree -> ObjectCodec.fromTree(tree, type))
                .toList();
    }

    @Override
    public ApiResponse call(ApiCall call) throws InterruptedException {
        calls.add(call);
        interceptors.forEach(interceptor -> interceptor.accept(call));
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        try {
            return new ApiResponse(
                    call.method().equals("POST") ? 201 : 200,
                    new TreeMap<>(),
                    ObjectCodec.write(serve(call)));
        } catch (ApiStatusException e) {
            return new ApiResponse(e.status().code(), new TreeMap<>(), status(e.status()));
        }
    }

    private synchronized JsonNode serve(ApiCall call) {
        return storage.serve(call);
    }

    private void publish(FakeStorage.Change change) {
        streams.removeIf(FakeStream::over);
        streams.forEach(stream -> stream.offer(change));
    }

    @Override
    public ApiStream stream(ApiCall call) throws InterruptedException {
        calls.add(call);
        interceptors.forEach(interceptor -> interceptor.accept(call));
        try {
            return watch(FakeRequest.parse(call.pathAndQuery()));
        } catch (ApiStatusException e) {
            return FakeStream.refused(e.status().code(), status(e.status()));
        }
    }

    private synchronized ApiStream watch(FakeRequest request) {
        boolean initial = request.parameter("sendInitialEvents").equals("true");
        if (initial && !initialEvents) {
            throw new ApiStatusException(
                    ApiStatus.badRequest("sendInitialEvents is forbidden for watch"));
        }
        var stream = new FakeStream(request);
        String from = request.parameter("resourceVersion");
        if (initial || from.isEmpty() || from.equals("0")) {
            storage.present(request).forEach(stream::offer);
            if (initial) {
                stream.bookmark(storage.revision(), true);
            }
        } else {
            storage.changesSince(Long.parseLong(from)).forEach(stream::offer);
        }
        streams.add(stream);
        return stream;
    }

    private static byte[] status(ApiStatus status) {
        var body = new TreeMap<String, Object>();
        body.put("kind", "Status");
        body.put("apiVersion", "v1");
        body.put("status", "Failure");
        body.put("code", status.code());
        body.put("reason", status.reason());
        body.put("message", status.message());
        return ObjectCodec.write(body);
    }

    @Override
    public void close() {
        endWatches();
    }
}
