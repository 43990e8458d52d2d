package io.trireme.apiserver.registry;

import io.trireme.api.GroupVersion;
import io.trireme.api.definition.CustomDefinition;
import io.trireme.apiserver.ObjectReader;
import io.trireme.apiserver.aggregation.RemoteCalls;
import io.trireme.apiserver.registry.cache.CacheFeed;
import io.trireme.apiserver.registry.custom.CustomApiServices;
import io.trireme.apiserver.registry.custom.DefinitionCleanup;
import io.trireme.apiserver.registry.custom.DefinitionUpkeep;
import io.trireme.apiserver.registry.custom.StoredDefinitions;
import io.trireme.apiserver.registry.object.Clock;
import io.trireme.apiserver.registry.object.Resource;
import io.trireme.apiserver.registry.object.ServedResources;
import io.trireme.apiserver.registry.read.Listing;
import io.trireme.apiserver.registry.write.Creation;
import io.trireme.apiserver.registry.write.Deletion;
import io.trireme.apiserver.registry.write.FirstSteps;
import io.trireme.apiserver.registry.write.Housekeeping;
import io.trireme.apiserver.registry.write.SystemObjects;
import io.trireme.apiserver.registry.write.Updating;
import io.trireme.common.loop.Work;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.StoreException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * A server's independent maintenance loops: bootstrap objects, the server's own objects, names and
 * APIServices of custom resources, aggregated API checks, and Service addresses.
 */
final class ServerMaintenance implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ServerMaintenance.class);

    /** Three rounds within {@link ServerLease#TTL}, so that one may fail. */
    private static final Duration ROUND_PAUSE = Duration.ofSeconds(5);

    private static final Duration WITHDRAWAL_MAX = Duration.ofSeconds(4);

    /** The time that nodes get to stop sending connections to a server that has withdrawn. */
    private static final Duration PROXY_LAG = Duration.ofSeconds(1);

    private static final Work NOTHING_FIRST = () -> {};

    private final Parts parts;
    private final KubernetesEndpoints endpoints;
    private final Housekeeping own;
    private final Housekeeping definitions;
    private final Housekeeping definitionCleanup;
    private final Housekeeping remotes;
    private final Housekeeping addresses;

    /** What the loops read and write by. */
    record Parts(
            RegistryConfig config,
            Store store,
            BuiltInResources builtIn,
            ServedResources served,
            Writes writes,
            CacheFeed feed,
            Listing listing,
            ObjectReader reader,
            RemoteCalls remotes,
            TokenUses tokenUses,
            Clock clock) {}

    /** The ways to change an object. */
    record Writes(Creation creation, Updating updating, Deletion deletion) {}

    ServerMaintenance(Parts parts) {
        this.parts = parts;
        var objects =
                new SystemObjects(
                        parts.builtIn().all(),
                        parts.writes().creation(),
                        parts.writes().updating());
        endpoints =
                new KubernetesEndpoints(
                        parts.store(),
                        objects,
                        resource("discovery.k8s.io", "v1", "endpointslices"),
                        parts.writes().deletion(),
                        parts.config());
        var ranges =
                parts.builtIn()
                        .allocation()
                        .rangeUpkeep(parts.writes().updating(), parts.listing());
        own = ownObjects(objects, ranges);
        var stored =
                new StoredDefinitions(
                        parts.store(),
                        resource(
                                CustomDefinition.RESOURCE.group(),
                                "v1",
                                CustomDefinition.RESOURCE.resource()),
                        parts.listing(),
                        parts.writes().updating());
        definitions = customDefinitions(stored);
        definitionCleanup = definitionCleanup(stored);
        remotes = remoteApis();
        addresses =
                parts.builtIn()
                        .allocation()
                        .upkeep(resource("", "v1", "services"), ranges, parts.listing());
    }

    private Resource resource(String group, String version, String plural) {
        return parts.served().find(new GroupVersion(group, version), plural).orElseThrow();
    }

    private Housekeeping ownObjects(SystemObjects objects, Work ranges) {
        var config = parts.config();
        var bootstrap =
                new BootstrapObjects(
                        objects, parts.builtIn().allocation().ranges(), config.endpoint().port());
        var chores =
                new ArrayList<Work>(
                        List.of(bootstrap, endpoints, parts.tokenUses().writing(objects)));
        String rbac = "rbac.authorization.k8s.io";
        chores.add(
                new RetiredGrants(
                        resource(rbac, "v1", "clusterroles"),
                        resource(rbac, "v1", "clusterrolebindings"),
                        parts.writes().deletion()));
        var leases = resource("coordination.k8s.io", "v1", "leases");
        config.endpoint()
                .identity()
                .map(identity ->
                        new IdentityLease(
                                parts.store(),
                                objects,
                                leases,
                                parts.writes().deletion(),
                                identity,
                                parts.clock()))
                .ifPresent(chores::add);
        return new Housekeeping(
                "registry-housekeeping",
                new FirstSteps(List.of(this::requireCaches, bootstrap, ranges)),
                chores,
                ROUND_PAUSE);
    }

    /** In caches that are still loading, every bootstrap object would seem to be missing. */
    private void requireCaches() throws InterruptedException {
        if (!parts.feed().await(Revision.ZERO, ROUND_PAUSE)) {
            throw new StoreException.Unavailable("the watch caches are loading");
        }
    }

    private Housekeeping customDefinitions(StoredDefinitions stored) {
        var writes = parts.writes();
        var services =
                new CustomApiServices(
                        parts.store(),
                        apiServices(),
                        parts.served(),
                        writes.creation(),
                        writes.updating(),
                        writes.deletion());
        return new Housekeeping(
                "custom-definitions",
                NOTHING_FIRST,
                List.of(new DefinitionUpkeep(stored, parts.clock()), services),
                ROUND_PAUSE);
    }

    private Housekeeping definitionCleanup(StoredDefinitions stored) {
        var cleanup =
                new DefinitionCleanup(
                        stored,
                        parts.served(),
                        parts.listing(),
                        parts.writes().deletion(),
                        parts.clock());
        return new Housekeeping("definition-cleanup", NOTHING_FIRST, List.of(cleanup), ROUND_PAUSE);
    }

    private Resource apiServices() {
        return resource("apiregistration.k8s.io", "v1", "apiservices");
    }

    private Housekeeping remoteApis() {
        var checks =
                new RemoteApiChecks(
                        parts.store(),
                        apiServices(),
                        parts.reader(),
                        parts.remotes(),
                        parts.writes().updating(),
                        parts.clock());
        return new Housekeeping("remote-apis", NOTHING_FIRST, List.of(checks), ROUND_PAUSE);
    }

    void start() {
        own.start();
        definitions.start();
        definitionCleanup.start();
        remotes.start();
        addresses.start();
    }

    /** Empty once the objects are there without which a server cannot serve. */
    String reasonNotReady() {
        return own.reasonNotReady();
    }

    /** There may be something to do about a CustomResourceDefinition. */
    void definitionsChanged() {
        definitions.wake();
        definitionCleanup.wake();
    }

    /** A remote API may be available now, or no longer. */
    void remotesChanged() {
        remotes.wake();
    }

    /** As {@link ResourceApi#excludeEndpoints}. */
    void excludeEndpoints(Set<String> servers) {
        endpoints.exclude(servers);
        own.wake();
    }

    /** As {@link ResourceApi#advertise}. */
    AutoCloseable advertise() {
        endpoints.advertise(true);
        own.wake();
        return () -> {
            boolean shared = endpoints.isOneOfSeveral();
            endpoints.advertise(false);
            if (!roundNow(WITHDRAWAL_MAX)) {
                log.atWarn()
                        .addKeyValue("limit", WITHDRAWAL_MAX)
                        .log("endpoint was not removed in time; it will expire");
            } else if (shared) {
                Thread.sleep(PROXY_LAG);
            }
        };
    }

    /** As {@link Housekeeping#roundNow}, of the server's own objects. */
    boolean roundNow(Duration limit) throws InterruptedException {
        return own.roundNow(limit);
    }

    /** As {@link Housekeeping#roundNow}, of Services' addresses. */
    boolean addressRoundNow(Duration limit) throws InterruptedException {
        return addresses.roundNow(limit);
    }

    @Override
    public void close() {
        remotes.close();
        addresses.close();
        definitionCleanup.close();
        definitions.close();
        own.close();
    }
}
