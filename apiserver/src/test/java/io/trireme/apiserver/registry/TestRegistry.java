package io.trireme.apiserver.registry;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.codahale.metrics.MetricRegistry;

import io.trireme.api.codec.Json;
import io.trireme.api.kinds.catalog.BuiltInKinds;
import io.trireme.api.schema.SchemaCatalog;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.ObjectReader;
import io.trireme.apiserver.QueryParameters;
import io.trireme.apiserver.audit.Auditor;
import io.trireme.apiserver.authentication.ExternalAuthentication;
import io.trireme.apiserver.chain.BearerTokens;
import io.trireme.apiserver.chain.NodeRevocation;
import io.trireme.apiserver.chain.RequestChain;
import io.trireme.apiserver.chain.RequestLimits;
import io.trireme.apiserver.chain.TokenFile;
import io.trireme.apiserver.chain.UserRevocation;
import io.trireme.apiserver.http.StatusReplies;
import io.trireme.apiserver.metrics.LabelledMetrics;
import io.trireme.apiserver.routes.AccessReviews;
import io.trireme.apiserver.routes.CatalogOpenApi;
import io.trireme.apiserver.routes.Router;
import io.trireme.apiserver.server.ApiServer;
import io.trireme.apiserver.server.BootstrapRoles;
import io.trireme.apiserver.tokens.BootstrapTokens;
import io.trireme.apiserver.tokens.TokenIssuer;
import io.trireme.apiserver.tokens.TokenKeys;
import io.trireme.serving.ClientCertificates;
import io.trireme.store.Store;
import io.trireme.store.memory.InMemoryStore;

import org.awaitility.Awaitility;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.file.Files;
import java.security.KeyPairGenerator;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * An API server without its wire, over a store in memory, with seeded chance and, unless a test
 * brings another, a clock that stands still. A request that names nobody comes from admin, of
 * system:masters.
 */
public final class TestRegistry implements AutoCloseable {
    static final Instant NOW = Instant.parse("2026-01-02T03:04:05Z");

    /** As the recorded server's. */
    static final String ISSUER = "https://kubernetes.default.svc";

    private static final TokenKeys KEYS = keys();

    /** A request with this header comes from nobody. */
    static final String ANONYMOUS_HEADER = "X-Anonymous";

    private static final String TOKENS =
            """
            admin,admin,admin-uid,"system:masters"
            alice,alice,alice-uid,"dev"
            alice-token,alice,alice-uid,"dev"
            bob,bob,bob-uid
            """;

    final MetricRegistry metrics = new MetricRegistry();
    final LabelledMetrics requestMetrics = new LabelledMetrics();
    final ResourceApi api;
    private final RequestChain chain;
    private final Store store;
    private final InstantSource clock;
    private volatile Duration passed = Duration.ZERO;
    private volatile Duration stepped = Duration.ZERO;
    private Optional<RegistryWire> wire = Optional.empty();

    /** The checks of what {@link BootstrapRoles} brought in. */
    private volatile SortedMap<String, String> broughtIn = new TreeMap<>();

    private TestRegistry(Store store, RegistryConfig config, InstantSource clock) {
        this(store, config, clock, Runtime.getRuntime().maxMemory());
    }

    private TestRegistry(Store store, RegistryConfig config, InstantSource clock, long heapBytes) {
        this.store = store;
        this.clock = () -> clock.instant().plus(passed).plus(stepped);
        api =
                ResourceApi.open(
                        config,
                        store,
                        BuiltInKinds.definitions(),
                        SchemaCatalog.builtIn(),
                        this.clock,
                        () -> Duration.between(NOW, clock.instant().plus(passed)).toNanos(),
                        new Random(7),
                        metrics,
                        heapBytes);
        chain = chain(Auditor.off());
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> api.readiness().checks().values().stream().allMatch(String::isEmpty));
    }

    private RequestChain chain(Auditor auditor) {
        var tokens =
                new BearerTokens(
                        tokenFile(),
                        api.tokens(),
                        new BootstrapTokens(api.reader(), clock),
                        ExternalAuthentication.none());
        var router =
                new Router(
                        new Router.Parts(
                                api.catalog(),
                                api,
                                new AccessReviews(
                                        api.authorizer(),
                                        new UserRevocation(
                                                api.reader(), api.authorizer()::isLoaded),
                                        tokens,
                                        clock),
                                new CatalogOpenApi(
                                        api.catalog(), SchemaCatalog.builtIn(), new TreeMap<>()),
                                api.aggregation(),
                                api.tokens(),
                                List.of(TestRegistry::storeCheck),
                                List.of(TestRegistry::storeCheck, api.readiness(), () -> broughtIn),
                                () -> "",
                                new TreeMap<>(),
                                clock));
        return new RequestChain(
                new RequestChain.Parts(
                        new ClientCertificates(List.of()),
                        new NodeRevocation(api.reader()),
                        new UserRevocation(api.reader(), api.authorizer()::isLoaded),
                        tokens,
                        api.authorizer(),
                        RequestLimits.DEFAULT,
                        router,
                        _ -> true,
                        api.aggregation()::answers,
                        requestMetrics,
                        new StatusReplies(),
                        clock,
                        new Random(8)),
                auditor);
    }

    /** As a whole server has it. */
    private static SortedMap<String, String> storeCheck() {
        var checks = new TreeMap<String, String>();
        checks.put("etcd", "");
        return checks;
    }

    private static TokenKeys keys() {
        try {
            var generator = KeyPairGenerator.getInstance("RSA");
            generator.initialize(2048);
            return TokenKeys.of(generator.generateKeyPair());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Every registry signs with the same key, as the servers of a cluster do. */
    public static TokenIssuer issuer() {
        return new TokenIssuer(
                KEYS,
                ISSUER,
                List.of(),
                true,
                Optional.of(URI.create("https://127.0.0.1:6443/openid/v1/jwks")));
    }

    private static TokenFile tokenFile() {
        try {
            var file = Files.createTempFile("tokens", ".csv");
            try {
                return TokenFile.read(Files.writeString(file, TOKENS));
            } finally {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** As {@link #open}, with the roles that every cluster has. */
    static TestRegistry withBootstrapRoles() {
        return withBootstrapRoles(() -> NOW);
    }

    /** As {@link #withBootstrapRoles()}, for controllers, which need a clock that goes. */
    public static TestRegistry withBootstrapRoles(InstantSource clock) {
        var config = RegistryConfig.defaults().withTokens(issuer());
        var registry = new TestRegistry(new InMemoryStore(), config, clock);
        registry.broughtIn = BootstrapRoles.write(registry.chain, registry.api.reader());
        return registry;
    }

    static TestRegistry open() {
        return over(new InMemoryStore());
    }

    static TestRegistry over(Store store) {
        return over(store, RegistryConfig.defaults().withTokens(issuer()));
    }

    static TestRegistry over(Store store, RegistryConfig config) {
        return new TestRegistry(store, config, () -> NOW);
    }

    /** A server with the memory budgets of a heap of this size. */
    static TestRegistry withHeap(Store store, long heapBytes) {
        return new TestRegistry(
                store, RegistryConfig.defaults().withTokens(issuer()), () -> NOW, heapBytes);
    }

    /** From now on requests go over a socket, and answers come back over it. */
    TestRegistry overWire() {
        wire = Optional.of(new RegistryWire(chain, clock));
        return this;
    }

    /** A clock that stands still goes on by this only. */
    void passSecond() {
        pass(Duration.ofSeconds(1));
    }

    void pass(Duration time) {
        passed = passed.plus(time);
    }

    /** Sets the wall clock forward or back while no time passes. */
    void stepWallClock(Duration step) {
        stepped = stepped.plus(step);
    }

    Store store() {
        return store;
    }

    /** For clients in this process. */
    public ApiServer.InProcessHandler handler() {
        return chain::handle;
    }

    static ApiRequest request(String method, String target, HttpHeaders headers, String body) {
        return request(method, target, headers, body.getBytes(UTF_8));
    }

    private static ApiRequest request(
            String method, String target, HttpHeaders headers, byte[] body) {
        int question = target.indexOf('?');
        String path = question < 0 ? target : target.substring(0, question);
        String query = question < 0 ? "" : target.substring(question + 1);
        return new ApiRequest(
                method,
                URLDecoder.decode(path.replace("+", "%2B"), UTF_8),
                QueryParameters.parse(query),
                headers,
                body,
                Optional.empty(),
                "test");
    }

    private static HttpHeaders identified(HttpHeaders headers) {
        return headers.has("Authorization") || headers.has(ANONYMOUS_HEADER)
                ? headers
                : headers.and("Authorization", "Bearer admin");
    }

    private ApiReply reply(String method, String target, HttpHeaders headers, byte[] body)
            throws InterruptedException {
        return wire.isPresent()
                ? wire.get().send(method, target, identified(headers), body)
                : handle(request(method, target, headers, body));
    }

    ApiReply handle(ApiRequest request) throws InterruptedException {
        var known =
                new ApiRequest(
                        request.method(),
                        request.path(),
                        request.query(),
                        identified(request.headers()),
                        request.body(),
                        request.clientCertificate(),
                        request.remoteAddress());
        var reply = new ApiReply[1];
        try {
            chain.handle(known, made -> reply[0] = made);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return reply[0];
    }

    /** A whole answer; of a stream, all that is written until it ends. */
    Answer call(String method, String target, HttpHeaders headers, String body)
            throws InterruptedException {
        return call(method, target, headers, body.getBytes(UTF_8));
    }

    Answer call(String method, String target, HttpHeaders headers, byte[] body)
            throws InterruptedException {
        return whole(reply(method, target, headers, body));
    }

    private static Answer whole(ApiReply reply) throws InterruptedException {
        return switch (reply) {
            case ApiReply.Full full -> new Answer(full.status(), full.headers(), full.body());
            case ApiReply.Messages _, ApiReply.Upgrade _ -> throw new AssertionError("an upgrade");
            case ApiReply.Streaming streaming -> {
                var sink = new CollectingSink();
                try {
                    streaming.writer().writeTo(sink);
                } catch (IOException e) {
                    throw new IllegalStateException(e);
                }
                yield new Answer(streaming.status(), streaming.headers(), sink.bytes());
            }
        };
    }

    Answer call(String method, String target, String body) throws InterruptedException {
        return call(method, target, HttpHeaders.EMPTY, body);
    }

    /** A POST through a request chain that reports to the auditor. */
    Answer postAudited(Auditor auditor, String target, HttpHeaders headers, String body)
            throws IOException, InterruptedException {
        var reply = new ApiReply[1];
        try (var audited = chain(auditor)) {
            audited.handle(
                    request("POST", target, identified(headers), body), made -> reply[0] = made);
        }
        return whole(reply[0]);
    }

    /** Waits until the server has done what it does by itself after a write ({@link Settling}). */
    public void catchUp() throws InterruptedException {
        new Settling(this::stored).await();
    }

    /** Asked within the process, whatever wire there is. */
    private Answer stored(String target) throws InterruptedException {
        return whole(handle(request("GET", target, HttpHeaders.EMPTY, "")));
    }

    Answer get(String target) throws InterruptedException {
        return call("GET", target, "");
    }

    /** A patch of one of the JSON patch types: json, merge, strategic-merge. */
    Answer patch(String type, String target, String body) throws InterruptedException {
        return call(
                "PATCH",
                target,
                HttpHeaders.of("Content-Type", "application/" + type + "-patch+json"),
                body);
    }

    /** Opens a watch on a thread of its own. */
    OpenWatch watch(String target, HttpHeaders headers) throws InterruptedException {
        return new OpenWatch(reply("GET", target, headers, new byte[0]));
    }

    public OpenWatch watch(String target) throws InterruptedException {
        return watch(target, HttpHeaders.EMPTY);
    }

    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Answer(int status, HttpHeaders headers, byte[] bytes) {
        String body() {
            return new String(bytes, UTF_8);
        }

        JsonNode json() {
            return Json.parse(bytes);
        }

        String text(String pointer) {
            return json().at(pointer).asString("");
        }
    }

    /** A server started anew over the same store; this one is closed. */
    TestRegistry restarted() {
        wire.ifPresent(RegistryWire::close);
        chain.close();
        api.close();
        return wire.isPresent() ? over(store).overWire() : over(store);
    }

    public Store backingStore() {
        return store;
    }

    public ObjectReader objects() {
        return api.reader();
    }

    @Override
    public void close() {
        wire.ifPresent(RegistryWire::close);
        chain.close();
        api.close();
        store.close();
    }
}
