package io.trireme.apiserver.registry;

import com.codahale.metrics.MetricRegistry;

import io.trireme.api.GroupVersion;
import io.trireme.api.definition.CustomDefinition;
import io.trireme.api.resource.ResourceDefinition;
import io.trireme.api.resource.ResourceDefinition.CustomTraits;
import io.trireme.api.schema.SchemaCatalog;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ApiHandler;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.ObjectIndex;
import io.trireme.apiserver.ObjectReader;
import io.trireme.apiserver.Readiness;
import io.trireme.apiserver.RequestInfo;
import io.trireme.apiserver.ResourceCatalog;
import io.trireme.apiserver.User;
import io.trireme.apiserver.WarningHeader;
import io.trireme.apiserver.aggregation.Aggregation;
import io.trireme.apiserver.aggregation.RemoteAggregation;
import io.trireme.apiserver.aggregation.RemoteCalls;
import io.trireme.apiserver.authorization.AuthorizationConfig;
import io.trireme.apiserver.metrics.MetricSource;
import io.trireme.apiserver.rbac.Authorizer;
import io.trireme.apiserver.rbac.RbacIndex;
import io.trireme.apiserver.registry.admission.ActiveNamespaces;
import io.trireme.apiserver.registry.admission.AdmissionChain;
import io.trireme.apiserver.registry.admission.LiveReader;
import io.trireme.apiserver.registry.admission.Surroundings;
import io.trireme.apiserver.registry.cache.CacheFeed;
import io.trireme.apiserver.registry.cache.CacheMemory;
import io.trireme.apiserver.registry.cache.StorageKeys;
import io.trireme.apiserver.registry.connect.Connects;
import io.trireme.apiserver.registry.custom.CustomResources;
import io.trireme.apiserver.registry.object.Clock;
import io.trireme.apiserver.registry.object.Failures;
import io.trireme.apiserver.registry.object.ObjectStorage;
import io.trireme.apiserver.registry.object.Resource;
import io.trireme.apiserver.registry.object.ServedResources;
import io.trireme.apiserver.registry.object.StoredObject;
import io.trireme.apiserver.registry.object.Warnings;
import io.trireme.apiserver.registry.read.Listing;
import io.trireme.apiserver.registry.read.Replies;
import io.trireme.apiserver.registry.read.ReplyForm;
import io.trireme.apiserver.registry.read.ReplyMemory;
import io.trireme.apiserver.registry.read.Watching;
import io.trireme.apiserver.registry.write.Creation;
import io.trireme.apiserver.registry.write.Deletion;
import io.trireme.apiserver.registry.write.HeapQuota;
import io.trireme.apiserver.registry.write.Housekeeping;
import io.trireme.apiserver.registry.write.Ownership;
import io.trireme.apiserver.registry.write.ParentObjects;
import io.trireme.apiserver.registry.write.Patching;
import io.trireme.apiserver.registry.write.Quotas;
import io.trireme.apiserver.registry.write.Updating;
import io.trireme.apiserver.registry.write.WriteGuard;
import io.trireme.apiserver.tokens.ServiceAccountTokens;
import io.trireme.apiserver.upstream.ServiceEndpoints;
import io.trireme.apiserver.upstream.Upstream;
import io.trireme.apiserver.upstream.WebhookCalls;
import io.trireme.serving.TextReply;
import io.trireme.store.Store;

import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * The resources of the cluster: the handler at the end of the chain.
 *
 * <p>{@link #open} starts the watch cache's feed and the housekeeping loops; until the cache holds
 * the store's state, {@link #readiness} says so, reads of the present still work and lists wait.
 */
public final class ResourceApi implements ApiHandler, AutoCloseable {
    private static final int METHOD_NOT_ALLOWED = 405;

    private static final GroupVersion CORE = new GroupVersion("", "v1");
    private static final GroupVersion POLICY = new GroupVersion("policy", "v1");
    private static final GroupVersion EXTENSIONS =
            new GroupVersion(CustomDefinition.RESOURCE.group(), "v1");

    private final ServedResources served;
    private final UsageMetrics usage;
    private final ResourceCatalog catalog;
    private final CacheFeed feed;
    private final ResourceLookup lookup;
    private final Replies replies;
    private final Verbs verbs;
    private final SubresourceVerbs subresourceVerbs;
    private final Optional<ComponentStatuses> componentStatuses;
    private final ObjectReader reader;
    private final ObjectIndex index;
    private final RbacIndex rbac;
    private final Authorizer authorizer;
    private final Consumer<AuthorizationConfig> chains;
    private final Optional<ServiceAccountTokens> tokens;
    private final DynamicAdmission reviewers;
    private final RemoteAggregation aggregation;
    private final ServerMaintenance upkeep;

    private ResourceApi(
            RegistryConfig config,
            Store store,
            Collection<ResourceDefinition> definitions,
            SchemaCatalog schemas,
            InstantSource time,
            LongSupplier nanoTime,
            RandomGenerator random,
            MetricRegistry metrics,
            long heapBytes) {
        var memory = new CacheMemory(store, heapBytes);
        HeapQuota.register(memory, metrics);
        var replyMemory = new ReplyMemory(heapBytes, metrics);
        var clock = new Clock(time, nanoTime, random);
        var refused = metrics.counter("trireme_fenced_writes_refused_total");
        var storage = new ObjectStorage(store, refused::inc);
        var ownership = new Ownership(clock);
        var builtIn =
                new BuiltInResources(definitions, config, store, storage, ownership, clock, memory);
        var resources = builtIn.all();
        var caches = builtIn.caches();
        served = new ServedResources(resources, definitions);
        usage = new UsageMetrics(served);
        feed = new CacheFeed(store, caches.values(), memory);
        reader = new CacheReader(caches, new ParsedObjects());
        index = new CacheIndex(caches);
        LiveReader live =
                (resource, namespace, name) ->
                        storage.read(StorageKeys.key(resource, namespace, name))
                                .map(StoredObject::tree);
        var tokenUses = new TokenUses(clock);
        tokens =
                config.tokens()
                        .map(issuer ->
                                new ServiceAccountTokens(
                                        issuer, new TokenObjects(reader, live, tokenUses), time));
        rbac = RbacIndex.open(reader);
        var listing = new Listing(store, feed, nanoTime);
        var graph = CachedNodeGraph.over(caches, listing);
        authorizer = new Authorizer(rbac, feed::loaded);
        chains = order -> authorizer.useChain(roles -> order.links(graph, roles, nanoTime));
        chains.accept(config.others().authorization());
        var upstream = new Upstream(config.others().upstream(), metrics);
        var services = new ServiceEndpoints(reader, random);
        var webhookCalls = new WebhookCalls(upstream, services);
        var around = new Surroundings(reader, live, served, authorizer);
        reviewers = DynamicAdmission.open(around, served, webhookCalls, clock);
        var namespaces = new ActiveNamespaces(caches.get(ActiveNamespaces.NAMESPACES), live);
        var admission =
                AdmissionChain.standard(
                        reader,
                        live,
                        namespaces,
                        config.admission(),
                        clock,
                        authorizer,
                        served,
                        reviewers.all());
        replies = new Replies(clock, replyMemory);

        catalog = new PresentCatalog(served, listing);
        lookup = new ResourceLookup(served, storage, listing);
        var guard = new WriteGuard(authorizer, listing, served);
        var quotas =
                new Quotas(
                        served.find(CORE, "resourcequotas").orElseThrow(),
                        storage,
                        ownership,
                        reader,
                        live);
        var creation =
                new Creation(
                        storage,
                        admission,
                        clock,
                        ownership,
                        guard,
                        quotas,
                        new ParentObjects(
                                namespaces,
                                served.find(EXTENSIONS, CustomDefinition.RESOURCE.resource())
                                        .orElseThrow(),
                                storage));
        var updating = new Updating(storage, admission, ownership, guard, quotas, time);
        var patching = new Patching(clock);
        var deletion = new Deletion(storage, admission, clock);
        var watching = new Watching(feed, listing, clock, replyMemory, metrics);
        verbs =
                new Verbs(
                        storage, creation, updating, patching, deletion, listing, watching, replies,
                        guard);
        var connects =
                new Connects(
                        upstream, config.others().kubelets(), live, reader, services, authorizer);
        subresourceVerbs =
                new SubresourceVerbs(
                        schemas,
                        verbs,
                        updating,
                        patching,
                        new Evictions(
                                schemas,
                                served.find(POLICY, "poddisruptionbudgets").orElseThrow(),
                                storage,
                                updating,
                                deletion,
                                listing,
                                replies,
                                clock),
                        connects,
                        new TokenRequests(schemas, config.tokens(), live, updating, replies, clock),
                        replies,
                        clock);
        componentStatuses =
                definitions.stream()
                        .filter(definition -> definition.plural().equals("componentstatuses"))
                        .findFirst()
                        .map(found -> new ComponentStatuses(found, live, clock, replies, memory));
        var remotes = new RemoteCalls(upstream, services, config.others().frontProxy());
        upkeep =
                new ServerMaintenance(
                        new ServerMaintenance.Parts(
                                config,
                                store,
                                builtIn,
                                served,
                                new ServerMaintenance.Writes(creation, updating, deletion),
                                feed,
                                listing,
                                reader,
                                remotes,
                                tokenUses,
                                clock));
        CustomResources.follow(
                caches.get(CustomDefinition.RESOURCE),
                feed,
                served,
                webhookCalls,
                clock::uid,
                upkeep::definitionsChanged);
        aggregation = RemoteAggregation.open(reader, remotes);
        aggregation.onCause(upkeep::remotesChanged);
    }

    /** Starts the registry over a store that the caller owns. */
    public static ResourceApi open(
            RegistryConfig config,
            Store store,
            Collection<ResourceDefinition> definitions,
            SchemaCatalog schemas,
            InstantSource time,
            RandomGenerator random,
            MetricRegistry metrics) {
        return open(
                config,
                store,
                definitions,
                schemas,
                time,
                System::nanoTime,
                random,
                metrics,
                Runtime.getRuntime().maxMemory());
    }

    /** As above, with this monotonic clock and the memory budgets of a heap of this size. */
    static ResourceApi open(
            RegistryConfig config,
            Store store,
            Collection<ResourceDefinition> definitions,
            SchemaCatalog schemas,
            InstantSource time,
            LongSupplier nanoTime,
            RandomGenerator random,
            MetricRegistry metrics,
            long heapBytes) {
        var api =
                new ResourceApi(
                        config,
                        store,
                        definitions,
                        schemas,
                        time,
                        nanoTime,
                        random,
                        metrics,
                        heapBytes);
        api.feed.start();
        api.upkeep.start();
        return api;
    }

    /** The metrics of objects, of deprecated APIs and of aggregated APIs. */
    public MetricSource metrics() {
        return text -> {
            usage.print(text);
            aggregation.metrics().print(text);
        };
    }

    @Override
    public int objectCount(RequestInfo info) {
        return served.find(info.groupVersion(), info.resource())
                .map(resource -> resource.cache().snapshot().namespace(info.namespace()).size())
                .orElse(0);
    }

    @Override
    public ApiReply handle(ApiRequest request, RequestInfo info, User user)
            throws InterruptedException {
        var resource = lookup.find(info.groupVersion(), info.resource());
        var warnings = new Warnings();
        deprecation(resource, info)
                .ifPresent(text -> {
                    warnings.add(text);
                    usage.deprecatedRequested(info);
                });
        try {
            var reply = warnings.collect(() -> answer(resource, request, info, user));
            return WarningHeader.addTo(reply, warnings.texts());
        } catch (ApiStatusException refused) {
            // Where there is no such verb nothing was used that is deprecated.
            if (warnings.texts().isEmpty() || refused.status().code() == METHOD_NOT_ALLOWED) {
                throw refused;
            }
            throw new ApiStatusException(refused.status(), warnings.texts());
        }
    }

    private static Optional<String> deprecation(Optional<Resource> resource, RequestInfo info) {
        return resource.flatMap(found -> found.definition().custom())
                .map(CustomTraits::deprecationWarning)
                .filter(text -> !text.isEmpty())
                .or(() -> Deprecations.find(info.groupVersion(), info.resource()));
    }

    private ApiReply answer(
            Optional<Resource> found, ApiRequest request, RequestInfo info, User user)
            throws InterruptedException {
        if (served.hasBuiltIn(info.group())) {
            if (!served.has(info.groupVersion())) {
                throw Failures.unknownResource();
            }
        } else if (found.isEmpty()) {
            return TextReply.pageNotFound();
        }
        if (componentStatuses.isPresent() && ComponentStatuses.serves(info)) {
            return componentStatuses.get().handle(request, info);
        }
        if (isOldBinding(info)) {
            var pods = require(info.groupVersion(), "pods");
            var form = ReplyForm.of(request, pods, false);
            return subresourceVerbs.bind(pods, request, info, user, form);
        }
        if (found.isEmpty() && !info.name().isEmpty()) {
            // Bindings and reviews are never stored, so no path names one.
            throw Failures.unknownResource();
        }
        var resource = found.orElseThrow(() -> notFound(info.groupVersion(), info.resource()));
        if (isOutOfScope(resource.definition(), info)) {
            if (resource.definition().custom().isPresent()) {
                return TextReply.pageNotFound();
            }
            throw Failures.unknownResource();
        }
        try {
            return info.subresource().isEmpty()
                    ? verbs.handle(resource, request, info, user)
                    : subresourceVerbs.handle(resource, request, info, user);
        } catch (Listing.ExpiredContinue expired) {
            var form = ReplyForm.of(request, resource, false);
            return replies.tree(410, form, ExpiredStatus.of(expired.token()));
        }
    }

    /**
     * Whether the path has a namespace although the resource has none, or lacks one that it needs.
     */
    private static boolean isOutOfScope(ResourceDefinition definition, RequestInfo info) {
        boolean custom = definition.custom().isPresent();
        if (!definition.namespaced()) {
            return !info.namespace().isEmpty() && (custom || !info.resource().equals("namespaces"));
        }
        boolean ofObject = !info.name().isEmpty() && info.parts().size() > 1;
        boolean reads = info.verb().equals("list") || info.verb().equals("watch");
        return info.namespace().isEmpty() && (ofObject || (custom && !reads));
    }

    /** {@code POST …/bindings}, the way before the pods' own subresource. */
    private static boolean isOldBinding(RequestInfo info) {
        return info.group().isEmpty()
                && info.resource().equals("bindings")
                && info.verb().equals("create")
                && info.name().isEmpty()
                && !info.namespace().isEmpty();
    }

    private Resource require(GroupVersion version, String plural) {
        return served.find(version, plural).orElseThrow(() -> notFound(version, plural));
    }

    private ApiStatusException notFound(GroupVersion version, String plural) {
        return served.declares(version, plural)
                ? Failures.methodNotAllowed()
                : Failures.unknownResource();
    }

    /** What is served at the moment, custom resources included. */
    public ResourceCatalog catalog() {
        return catalog;
    }

    /** What other API servers answer. */
    public Aggregation aggregation() {
        return aggregation;
    }

    /** Stored objects, as this server's caches know them. */
    public ObjectReader reader() {
        return reader;
    }

    public ObjectIndex index() {
        return index;
    }

    /** The chain of authorizers, which decides by this server's caches. */
    public Authorizer authorizer() {
        return authorizer;
    }

    /** Replaces the authorizers. The webhooks' cached responses are dropped. */
    public void authorizeBy(AuthorizationConfig order) {
        chains.accept(order);
    }

    /** Whom service account tokens prove; empty if this cluster signs none. */
    public Optional<ServiceAccountTokens> tokens() {
        return tokens;
    }

    /** Whether the caches hold the store's state and the bootstrap objects are there. */
    public Readiness readiness() {
        return () -> {
            SortedMap<String, String> checks = new TreeMap<>();
            checks.put("watch-cache", feed.reasonNotReady().orElse(""));
            checks.put("poststarthook/bootstrap-objects", upkeep.reasonNotReady());
            return checks;
        };
    }

    /**
     * Completes with the cause when the watch caches stopped although nobody closed them. Lists and
     * watches would grow old in silence, so {@link #readiness} says so and the process should end.
     */
    public CompletableFuture<Throwable> fault() {
        return feed.fault();
    }

    /**
     * From now on this server is an endpoint of the Service {@code kubernetes}, if its address is
     * configured; closing the answer takes it out at once.
     */
    public AutoCloseable advertise() {
        return upkeep.advertise();
    }

    /**
     * Removes the named servers from the endpoints of the Service {@code kubernetes}; does not
     * block. This server stays out until a later call omits it. Another one is removed once, and
     * may add itself again.
     */
    public void excludeEndpoints(Set<String> servers) {
        upkeep.excludeEndpoints(servers);
    }

    /** As {@link Housekeeping#roundNow}, of Services' addresses. */
    boolean addressRoundNow(Duration limit) throws InterruptedException {
        return upkeep.addressRoundNow(limit);
    }

    /** As {@link Housekeeping#roundNow}. */
    boolean roundNow(Duration limit) throws InterruptedException {
        return upkeep.roundNow(limit);
    }

    @Override
    public void close() {
        upkeep.close();
        aggregation.close();
        reviewers.close();
        rbac.close();
        feed.close();
    }
}
