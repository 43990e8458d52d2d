package io.trireme.server.roles;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.codahale.metrics.MetricRegistry;

import io.trireme.api.codec.Json;
import io.trireme.apiserver.User;
import io.trireme.apiserver.registry.TestRegistry;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiStream;
import io.trireme.client.ApiTransport;
import io.trireme.config.SchedulerSettings;
import io.trireme.config.ServerConfig;
import io.trireme.config.loopback.LoopbackTransport;
import io.trireme.config.store.FixedMembers;
import io.trireme.controllers.ControllerManagerConfig;
import io.trireme.operations.certificates.UserRecords;
import io.trireme.server.scheduling.BuiltInScheduler;
import io.trireme.store.health.Health;
import io.trireme.store.watch.HealthFeed;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

final class RolesTest {
    private static final String NAME = "counted";
    private static final Duration LIMIT = Duration.ofMinutes(3);

    private final InstantSource clock = InstantSource.system();
    private final TestRegistry server = TestRegistry.withBootstrapRoles(clock);

    /** The path of the watch and the kind, for each copy of an object named {@link #NAME}. */
    private final List<String> received = new CopyOnWriteArrayList<>();

    private final AtomicInteger terms = new AtomicInteger();

    @Test
    void hookRunsWhenControllersStart(@TempDir Path directory) throws Exception {
        try (server;
                var _ = open(directory)) {
            await().atMost(LIMIT).until(() -> terms.get() > 0);
        }
    }

    /** Each object that an informer receives is decoded once and then kept. */
    @Test
    void podIsDecodedOnceAndOfAConfigMapOnlyTheMetadata(@TempDir Path directory) throws Exception {
        try (server) {
            create(
                    "serviceaccounts",
                    """
                    {"metadata": {"name": "runner"}}\
                    """);
            create(
                    "configmaps",
                    """
                    {"metadata": {"name": "counted"}, "data": {"k": "v"}}\
                    """);
            create(
                    "pods",
                    """
                    {"metadata": {"name": "counted"},
                     "spec": {"serviceAccountName": "runner", "containers": [{"name": "c", "image": "i"}]}}\
                    """);

            try (var roles = open(directory)) {
                await().atMost(LIMIT)
                        .until(() ->
                                !roles.isLoading()
                                        && received.stream()
                                                .anyMatch(copy ->
                                                        copy.endsWith("PartialObjectMetadata")));
            }
        }

        assertEquals(
                List.of("/api/v1/configmaps PartialObjectMetadata", "/api/v1/pods Pod"),
                received.stream().sorted().toList());
    }

    private void create(String resource, String json) throws InterruptedException {
        var admin = new LoopbackTransport(server.handler(), User.of("admin", User.MASTERS));
        var call =
                new ApiCall(
                        "POST",
                        "/api/v1/namespaces/default/" + resource,
                        new TreeMap<>(Map.of("content-type", "application/json")),
                        json.getBytes(UTF_8));
        assertEquals(201, admin.call(call).status());
        server.catchUp();
    }

    private Roles open(Path directory) throws IOException {
        String yaml =
                """
                name: s
                cluster-id: first
                data-dir: %1$s/store
                pki-dir: %1$s
                members: {s: "127.0.0.1:2380"}
                api-bind: 127.0.0.1:6443
                """
                        .formatted(directory);
        var parts =
                new Roles.Parts(
                        ServerConfig.load(
                                Files.writeString(directory.resolve("server.yaml"), yaml),
                                List.of()),
                        ControllerManagerConfig.of("s", "ca"),
                        new FixedMembers(List.of()),
                        new HealthFeed(Health.initial("s")),
                        user ->
                                new ApiClient(
                                        new RecordingTransport(
                                                new LoopbackTransport(
                                                        server.handler(),
                                                        User.of(user, User.AUTHENTICATED)),
                                                received)),
                        new UserRecords(() -> fail("no certificate is signed"), clock),
                        terms::incrementAndGet);
        var scheduler = BuiltInScheduler.of(new SchedulerSettings(true, Optional.empty()));
        return Roles.open(parts, scheduler, clock, new Random(1), new MetricRegistry());
    }

    private record RecordingTransport(ApiTransport next, List<String> received)
            implements ApiTransport {
        @Override
        public ApiResponse call(ApiCall call) throws InterruptedException {
            return next.call(call);
        }

        @Override
        public ApiStream stream(ApiCall call) throws InterruptedException {
            return new RecordingStream(
                    next.stream(call), URI.create(call.pathAndQuery()).getPath(), received);
        }

        @Override
        public void close() {
            next.close();
        }
    }

    private record RecordingStream(ApiStream next, String path, List<String> received)
            implements ApiStream {
        @Override
        public int status() {
            return next.status();
        }

        @Override
        public SortedMap<String, String> headers() {
            return next.headers();
        }

        @Override
        public Optional<byte[]> nextLine() throws InterruptedException {
            var line = next.nextLine();
            line.map(Json::parse)
                    .filter(event -> event.path("type").asString("").equals("ADDED"))
                    .filter(event -> event.at("/object/metadata/name").asString("").equals(NAME))
                    .ifPresent(event ->
                            received.add(path + " " + event.at("/object/kind").asString()));
            return line;
        }

        @Override
        public void close() {
            next.close();
        }
    }
}
