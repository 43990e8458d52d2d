package io.trireme.chaostests.overload;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.chaostests.cluster.RunningCluster;
import io.trireme.client.tls.TlsContexts;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Optional;

import javax.net.ssl.SSLContext;

/**
 * One user's HTTP/1.1 client of one API address. It never retries, so callers see every rejection.
 * Safe for many threads; concurrent requests have a connection each.
 */
public final class ApiCaller implements AutoCloseable {
    private static final JsonMapper JSON = JsonMapper.builder().build();

    /** Longer than the server's own limit of 60 s. */
    private static final Duration TIMEOUT = Duration.ofSeconds(70);

    private final RunningCluster cluster;
    private final URI address;
    private final Optional<String> token;
    private final HttpClient http;

    private ApiCaller(RunningCluster cluster, URI address, SSLContext tls, Optional<String> token) {
        this.cluster = cluster;
        this.address = address;
        this.token = token;
        this.http =
                HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .proxy(HttpClient.Builder.NO_PROXY)
                        .sslContext(tls)
                        .executor(Runnable::run)
                        .build();
    }

    /** The administrator, whom priority and fairness exempts. */
    public static ApiCaller admin(RunningCluster cluster, URI address) {
        return new ApiCaller(cluster, address, cluster.adminTls(), Optional.empty());
    }

    /** Creates a namespace and returns a service account that has the role {@code edit} in it. */
    public ApiCaller createTenant(String namespace) throws IOException, InterruptedException {
        create("/api/v1/namespaces", Inputs.named(namespace));
        String accounts = Inputs.core(namespace, "serviceaccounts");
        create(accounts, Inputs.named("tenant"));
        create(
                "/apis/rbac.authorization.k8s.io/v1/namespaces/" + namespace + "/rolebindings",
                """
                {"metadata":{"name":"tenant"},"roleRef":{"kind":"ClusterRole","name":"edit"},
                 "subjects":[{"kind":"ServiceAccount","name":"tenant","namespace":"%s"}]}\
                """
                        .formatted(namespace));
        var issued = create(accounts + "/tenant/token", "{\"spec\":{\"expirationSeconds\":86400}}");
        var tenant =
                new ApiCaller(
                        cluster,
                        address,
                        TlsContexts.trusting(Files.readAllBytes(cluster.admin().ca())),
                        Optional.of(issued.requiredAt("/status/token").asString()));
        tenant.awaitOk(Inputs.core(namespace, "configmaps"));
        return tenant;
    }

    /** Returns the status code of a POST. */
    public int post(String path, String json) throws IOException, InterruptedException {
        return http.send(write("POST", path, "json", json), BodyHandlers.discarding()).statusCode();
    }

    /** Returns the status code of a merge patch. */
    public int patch(String path, String json) throws IOException, InterruptedException {
        var request = write("PATCH", path, "merge-patch+json", json);
        return http.send(request, BodyHandlers.discarding()).statusCode();
    }

    /** Returns the status code of a GET once the whole body has arrived. */
    public int get(String path) throws IOException, InterruptedException {
        return http.send(request(path).build(), BodyHandlers.discarding()).statusCode();
    }

    /** Begins a GET. The connection stalls for as long as nobody reads the body. */
    public HttpResponse<InputStream> open(String path) throws IOException, InterruptedException {
        return http.send(request(path).build(), BodyHandlers.ofInputStream());
    }

    /** Creates an object and returns it as stored; any failure is an {@link IOException}. */
    public JsonNode create(String path, String json) throws IOException, InterruptedException {
        return requireSuccess(write("POST", path, "json", json));
    }

    /** Reads an object or a list; any failure is an {@link IOException}. */
    public JsonNode read(String path) throws IOException, InterruptedException {
        return requireSuccess(request(path).build());
    }

    /** Waits until a GET returns 200, as it does once the server's caches have caught up. */
    public void awaitOk(String path) throws IOException, InterruptedException {
        long start = System.nanoTime();
        for (int status = get(path); status != 200; status = get(path)) {
            if (System.nanoTime() - start > TIMEOUT.toNanos()) {
                throw new IOException("GET " + path + " returns " + status + " after " + TIMEOUT);
            }
            Thread.sleep(100);
        }
    }

    private JsonNode requireSuccess(HttpRequest request) throws IOException, InterruptedException {
        var response = http.send(request, BodyHandlers.ofString());
        if (response.statusCode() / 100 != 2) {
            throw new IOException(response + ": " + response.body());
        }
        return JSON.readTree(response.body());
    }

    private HttpRequest write(String method, String path, String type, String json) {
        return request(path)
                .header("Content-Type", "application/" + type)
                .method(method, BodyPublishers.ofByteArray(json.getBytes(UTF_8)))
                .build();
    }

    private HttpRequest.Builder request(String path) {
        var request = HttpRequest.newBuilder(address.resolve(path)).timeout(TIMEOUT);
        token.ifPresent(value -> request.header("Authorization", "Bearer " + value));
        return request.header("Accept", "application/json");
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
