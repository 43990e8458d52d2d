package io.trireme.apiserver.server;

import io.trireme.api.GroupResource;
import io.trireme.api.GroupVersion;
import io.trireme.api.resource.ResourceDefinition;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.FromCatalog;
import io.trireme.apiserver.Readiness;
import io.trireme.apiserver.User;
import io.trireme.apiserver.audit.Auditor;
import io.trireme.apiserver.authentication.ExternalAuthentication;
import io.trireme.apiserver.chain.BearerTokens;
import io.trireme.apiserver.chain.NodeRevocation;
import io.trireme.apiserver.chain.RequestChain;
import io.trireme.apiserver.chain.TokenFile;
import io.trireme.apiserver.chain.UserRevocation;
import io.trireme.apiserver.chain.WatchCounts;
import io.trireme.apiserver.flowcontrol.FlowConfig;
import io.trireme.apiserver.http.ServerStartException;
import io.trireme.apiserver.http.StatusReplies;
import io.trireme.apiserver.metrics.LabelledMetrics;
import io.trireme.apiserver.metrics.PrometheusText;
import io.trireme.apiserver.routes.AccessReviews;
import io.trireme.apiserver.routes.Router;
import io.trireme.apiserver.tokens.BootstrapTokens;
import io.trireme.common.pem.Pem;
import io.trireme.common.text.TextFiles;
import io.trireme.serving.ClientCertificates;
import io.trireme.serving.http.HttpServer;
import io.trireme.store.health.Health;
import io.trireme.store.watch.HealthFeed;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A running API server, with one TLS port and a handler for in-process callers. */
public final class ApiServer implements AutoCloseable {
    /** A header of {@code /readyz}: the number of servers that this one finds unhealthy, if any. */
    public static final String UNHEALTHY_SERVERS = "Trireme-Unhealthy-Servers";

    private final RequestChain chain;
    private final HealthGate gate;
    private final Auditor auditor;
    private final ExternalAuthentication authentication;
    private final BearerTokens tokens;
    private final List<PolicyBootstrap> bootstraps;
    private final FlowControlMaintenance flowControl;
    private final StatusReplies failures;
    private final List<Readiness> ready = new ArrayList<>();
    private final ClientCertificates certificates;
    private volatile List<X509Certificate> clientCas;
    private HttpServer http;
    private volatile boolean stopping;

    /**
     * Handles the requests of an authenticated in-process caller, by the same rules but without a
     * socket.
     */
    @FunctionalInterface
    public interface InProcessHandler {
        /**
         * Returns failures as responses too. The caller runs the writer of a streaming response.
         */
        ApiReply handle(ApiRequest request, User user) throws InterruptedException;
    }

    private ApiServer(ApiServerConfig config, ApiServerParts parts) {
        var failures = new StatusReplies();
        var labelled = new LabelledMetrics();
        this.auditor = Auditor.open(config.audit(), labelled, parts.clock());
        this.authentication =
                new ExternalAuthentication(
                        config.authentication(),
                        parts.tokens().stream().map(own -> own.issuer().issuer()).toList(),
                        labelled,
                        parts.clock(),
                        System::nanoTime);
        this.tokens =
                new BearerTokens(
                        tokenFile(config),
                        parts.tokens(),
                        new BootstrapTokens(parts.objects(), parts.clock()),
                        authentication);
        var authorizer = parts.authorizer();
        ready.addAll(parts.ready());
        ready.add(this::shutdownCheck);
        ready.add(this::bootstrapChecks);
        var router =
                new Router(
                        new Router.Parts(
                                parts.catalog(),
                                parts.resources(),
                                new AccessReviews(
                                        authorizer,
                                        new UserRevocation(
                                                parts.objects(), parts.authorizer()::isLoaded),
                                        tokens,
                                        parts.clock()),
                                parts.openApi(),
                                parts.aggregation(),
                                parts.tokens(),
                                parts.live(),
                                ready,
                                () ->
                                        PrometheusText.of(
                                                labelled, parts.metrics(), parts.metricSources()),
                                parts.extensions(),
                                parts.clock()));
        var known = new FromCatalog<>(parts.catalog(), ApiServer::servedPaths);
        this.clientCas = clientCas(config);
        this.certificates = new ClientCertificates(() -> clientCas);
        this.chain =
                new RequestChain(
                        new RequestChain.Parts(
                                certificates,
                                new NodeRevocation(parts.objects()),
                                new UserRevocation(parts.objects(), parts.authorizer()::isLoaded),
                                tokens,
                                authorizer,
                                config.limits(),
                                router,
                                info ->
                                        known.get()
                                                .contains(
                                                        new ServedPath(
                                                                info.groupVersion(),
                                                                info.resource(),
                                                                info.subresource())),
                                parts.aggregation()::answers,
                                labelled,
                                failures,
                                parts.clock(),
                                parts.random()),
                        auditor);
        this.bootstraps =
                plans(config, groupResources(parts.catalog().definitions()), parts).stream()
                        .map(plan ->
                                new PolicyBootstrap(
                                        plan,
                                        chain::handle,
                                        parts.objects(),
                                        () -> rolesLoaded(parts),
                                        parts.first()))
                        .toList();
        this.flowControl = new FlowControlMaintenance(parts.objects());
        this.failures = failures;
        this.gate =
                new HealthGate(
                        chain,
                        failures,
                        parts.metrics().counter("trireme_apiserver_unhealthy_rejections_total"));
    }

    /**
     * Starts serving. The default roles are written to the store soon afterwards.
     *
     * @throws ServerStartException if a file is unusable or the address is in use
     */
    public static ApiServer open(ApiServerConfig config, ApiServerParts parts) {
        return open(config, parts, (_, _) -> Optional.empty());
    }

    /** As {@link #open(ApiServerConfig, ApiServerParts)}, and serves files to everyone. */
    public static ApiServer open(ApiServerConfig config, ApiServerParts parts, PublicFiles files) {
        return open(config, parts, files, (_, _) -> {});
    }

    /** As above, with a check for {@link RequestChain#requireOfNodes}. */
    public static ApiServer open(
            ApiServerConfig config,
            ApiServerParts parts,
            PublicFiles files,
            BiConsumer<String, ApiRequest> nodePrecondition) {
        var server = new ApiServer(config, parts);
        server.chain.requireOfNodes(nodePrecondition);
        server.auditor.start();
        server.authentication.start();
        try {
            server.http =
                    HttpServer.open(
                            config.http(),
                            new PublicFilesHandler(files, server.gate),
                            server.failures,
                            parts.clock(),
                            parts.metrics());
            // An administrator must be able to change members and take a backup on a full server.
            server.http.reserveConnectionsFor(client ->
                    server.certificates
                            .find(client, parts.clock().instant())
                            .filter(user -> user.in(User.MASTERS))
                            .isPresent());
        } catch (RuntimeException e) {
            server.close();
            throw e;
        }
        server.bootstraps.forEach(PolicyBootstrap::start);
        if (groupResources(parts.catalog().definitions()).contains(FlowConfig.SCHEMAS)) {
            server.flowControl.start(
                    server.chain.flowControl(),
                    new DanglingConditions(server.handler(), parts.clock()),
                    () -> rolesLoaded(parts),
                    parts.first());
        }
        return server;
    }

    private static Set<GroupResource> groupResources(List<ResourceDefinition> definitions) {
        return definitions.stream()
                .map(ResourceDefinition::groupResource)
                .collect(Collectors.toUnmodifiableSet());
    }

    private record ServedPath(GroupVersion version, String resource, String subresource) {}

    private static Set<ServedPath> servedPaths(List<ResourceDefinition> definitions) {
        var paths = new HashSet<ServedPath>();
        for (var definition : definitions) {
            var version = definition.kind().groupVersion();
            paths.add(new ServedPath(version, definition.plural(), ""));
            for (String subresource : definition.subresources().keySet()) {
                paths.add(new ServedPath(version, definition.plural(), subresource));
            }
        }
        return paths;
    }

    private static boolean rolesLoaded(ApiServerParts parts) {
        return parts.ready().stream()
                .allMatch(one -> one.checks().getOrDefault("watch-cache", "").isEmpty());
    }

    /** Whether all checks of {@code /readyz} pass. */
    public boolean ready() {
        return failingChecks().isEmpty();
    }

    /** The reason of each check of {@code /readyz} that fails, by the check's name. */
    public SortedMap<String, String> failingChecks() {
        var failing = new TreeMap<String, String>();
        ready.forEach(one -> failing.putAll(one.checks()));
        failing.values().removeIf(String::isEmpty);
        return failing;
    }

    /** The bootstrap objects of the served kinds. */
    private static List<BootstrapPlan> plans(
            ApiServerConfig config, Set<GroupResource> served, ApiServerParts parts) {
        return Stream.of(
                        BootstrapPolicy.plan(),
                        BootstrapPolicy.accountsPlan(),
                        FlowControlPolicy.plan(),
                        LocalApiServices.plan(parts.catalog().definitions()),
                        facts(config),
                        LegacyTokenTracking.plan(
                                LocalDate.ofInstant(parts.clock().instant(), ZoneOffset.UTC)))
                .filter(plan -> served.contains(plan.wanted().getFirst().resource()))
                .toList();
    }

    private static BootstrapPlan facts(ApiServerConfig config) {
        return AuthenticationFacts.plan(
                config.http().tls().clientCa().map(file -> text("client CA", file)),
                config.frontProxy().map(proxy -> text("front proxy CA", proxy.ca())),
                config.frontProxy().map(ApiServerConfig.FrontProxy::name).orElse(""));
    }

    private static String text(String what, Path file) {
        try {
            return TextFiles.read(file);
        } catch (IOException e) {
            throw ServerStartException.unusable(what, file, e);
        }
    }

    private SortedMap<String, String> bootstrapChecks() {
        var checks = new TreeMap<String, String>();
        // Plans may share a check, which fails if one of them does.
        for (var bootstrap : bootstraps) {
            bootstrap
                    .readiness()
                    .checks()
                    .forEach((name, failure) ->
                            checks.merge(name, failure, (a, b) -> a.isEmpty() ? b : a));
        }
        return checks;
    }

    private SortedMap<String, String> shutdownCheck() {
        var checks = new TreeMap<String, String>();
        checks.put("shutdown", stopping ? "the server is stopping" : "");
        return checks;
    }

    private static TokenFile tokenFile(ApiServerConfig config) {
        if (config.tokenFile().isEmpty()) {
            return TokenFile.empty();
        }
        try {
            return TokenFile.read(config.tokenFile().get());
        } catch (IOException e) {
            throw ServerStartException.unusable("token file", config.tokenFile().get(), e);
        }
    }

    private static List<X509Certificate> clientCas(ApiServerConfig config) {
        var file = config.http().tls().clientCa();
        if (file.isEmpty()) {
            return List.of();
        }
        try {
            return Pem.certificates(Files.readAllBytes(file.get()));
        } catch (IOException | IllegalArgumentException e) {
            throw ServerStartException.unusable("client CA", file.get(), e);
        }
    }

    /** From now on, sends network clients away while this server is unhealthy. Call it once. */
    public void followHealth(HealthFeed health) {
        gate.start(health::current, health::awaitSymptom, this::endWatches);
    }

    /** As {@link #followHealth(HealthFeed)}, but polls the health four times a second. */
    public void followHealth(Supplier<Health> health) {
        gate.start(health, () -> {}, this::endWatches);
    }

    private void endWatches() {
        http.endWatches(HealthGate::isWatch);
    }

    public WatchCounts watches() {
        return chain.watches();
    }

    /** The listen address, with the bound port. */
    public InetSocketAddress address() {
        return http.address();
    }

    /**
     * Presents another serving certificate on new connections; see {@link HttpServer#reloadTls}.
     * The client CAs apply to the next request of every connection.
     */
    public void reloadTls(List<X509Certificate> chain, PrivateKey key, List<X509Certificate> cas) {
        http.reloadTls(chain, key, cas);
        clientCas = List.copyOf(cas);
    }

    /** See {@link ClientCertificates#observe}. */
    public void observeCertificates(BiConsumer<User, List<X509Certificate>> observer) {
        certificates.observe(observer);
    }

    /**
     * Reads the audit, authentication and token files as a start would, and opens nothing.
     *
     * @param issuer of service account tokens
     * @throws ServerStartException a file cannot be used
     */
    public static void validateFiles(ApiServerConfig config, String issuer) {
        Auditor.validate(config.audit());
        new ExternalAuthentication(
                        config.authentication(),
                        List.of(issuer),
                        new LabelledMetrics(),
                        InstantSource.system(),
                        System::nanoTime)
                .close();
        var _ = tokenFile(config);
    }

    /** Takes the token file of another configuration. */
    public void reloadTokenFile(ApiServerConfig config) {
        tokens.replaceFile(tokenFile(config));
    }

    /** Takes the audit policy of another configuration. */
    public void reloadAuditPolicy(ApiServerConfig config) {
        auditor.reloadPolicy(config.audit().policyFile());
    }

    public ExternalAuthentication authentication() {
        return authentication;
    }

    /** The handler for in-process callers. */
    public InProcessHandler handler() {
        return chain::handle;
    }

    /** Fails {@code /readyz}, closes watches, and waits a bounded time for other requests. */
    @Override
    public void close() {
        stopping = true;
        gate.close();
        bootstraps.forEach(PolicyBootstrap::close);
        flowControl.close();
        if (http != null) {
            http.close();
        }
        chain.close();
        authentication.close();
        auditor.close();
    }
}
