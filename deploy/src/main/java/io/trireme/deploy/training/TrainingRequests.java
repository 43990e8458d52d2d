package io.trireme.deploy.training;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;
import io.trireme.api.codec.protobuf.ObjectMessage;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiTransport;
import io.trireme.config.wait.Wait;

import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;

/** The single requests of {@link TrainingLoad}. Each throws if its response is an error. */
final class TrainingRequests {
    static final String JSON = "application/json";
    static final String PROTOBUF = "application/vnd.kubernetes.protobuf";

    private static final String TABLE = JSON + ";as=Table;v=v1;g=meta.k8s.io";
    private static final String MERGE_PATCH = "application/merge-patch+json";
    private static final int CONFLICT = 409;

    private final ApiTransport transport;
    private final LongAdder count = new LongAdder();

    TrainingRequests(ApiTransport transport) {
        this.transport = transport;
    }

    long count() {
        return count.sum();
    }

    /** Pods are rejected until a controller has created it. */
    void awaitServiceAccount() throws IOException, InterruptedException {
        var get = ApiCall.get("/api/v1/namespaces/default/serviceaccounts/default");
        Wait.upTo(Duration.ofMinutes(1))
                .until("the default ServiceAccount", () -> call(get).success());
    }

    void create(TrainingKind kind, String name) throws IOException, InterruptedException {
        send(write("POST", kind.path(), JSON, kind.manifest(name)));
    }

    void createInProtobuf(TrainingKind kind, String name) throws IOException, InterruptedException {
        var object = (ObjectNode) Json.parse(kind.manifest(name).getBytes(UTF_8));
        byte[] body = ObjectMessage.of(object).orElseThrow().write(object);
        var headers = new TreeMap<>(Map.of("accept", PROTOBUF, "content-type", PROTOBUF));
        send(new ApiCall("POST", kind.path(), headers, body));
    }

    void get(TrainingKind kind, String name) throws IOException, InterruptedException {
        send(ApiCall.get(kind.path(name)));
    }

    /** Reads an object and writes it back. The scheduler or a node may change it in between. */
    void replace(TrainingKind kind, String name, String mediaType)
            throws IOException, InterruptedException {
        byte[] read = send(ApiCall.get(kind.path(name)).withHeader("accept", mediaType)).body();
        var headers = new TreeMap<>(Map.of("accept", mediaType, "content-type", mediaType));
        var call = new ApiCall("PUT", kind.path(name), headers, read);
        ApiResponse response = call(call);
        if (response.status() != CONFLICT) {
            requireSuccess(call, response);
        }
    }

    void label(TrainingKind kind, String name) throws IOException, InterruptedException {
        String patch = "{\"metadata\":{\"labels\":{\"tier\":\"front\"}}}";
        send(write("PATCH", kind.path(name), "application/strategic-merge-patch+json", patch));
    }

    void apply(TrainingKind kind, String name) throws IOException, InterruptedException {
        String path = kind.path(name) + "?fieldManager=training";
        send(write("PATCH", path, "application/apply-patch+yaml", kind.manifest(name)));
    }

    void scale(String deployment, int replicas) throws IOException, InterruptedException {
        String path = TrainingKind.DEPLOYMENT.path(deployment) + "/scale";
        send(write("PATCH", path, MERGE_PATCH, "{\"spec\":{\"replicas\":" + replicas + "}}"));
    }

    void list(TrainingKind kind) throws IOException, InterruptedException {
        for (String form : List.of(JSON, PROTOBUF, TABLE)) {
            send(ApiCall.get(kind.path()).withHeader("accept", form));
        }
        send(ApiCall.get(kind.path() + "?labelSelector=app%3Dtraining&limit=500"));
    }

    void delete(TrainingKind kind, String name) throws IOException, InterruptedException {
        send(write("DELETE", kind.path(name), JSON, "{}"));
    }

    private static ApiCall write(String method, String path, String contentType, String body) {
        var headers = new TreeMap<>(Map.of("accept", JSON, "content-type", contentType));
        return new ApiCall(method, path, headers, body.getBytes(UTF_8));
    }

    private ApiResponse send(ApiCall call) throws IOException, InterruptedException {
        return requireSuccess(call, call(call));
    }

    private ApiResponse call(ApiCall call) throws InterruptedException {
        count.increment();
        return transport.call(call);
    }

    private static ApiResponse requireSuccess(ApiCall call, ApiResponse response)
            throws IOException {
        if (!response.success()) {
            throw new IOException(
                    "%s %s returned %d: %s"
                            .formatted(
                                    call.method(),
                                    call.pathAndQuery(),
                                    response.status(),
                                    new String(response.body(), UTF_8)));
        }
        return response;
    }
}
