package io.trireme.scheduler.plugins.dynamicresources;

import static io.trireme.api.kinds.Fields.objects;
import static io.trireme.api.kinds.Fields.text;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodResourceClaim;
import io.trireme.api.cel.DeviceSelector;
import io.trireme.client.ObjectKey;
import io.trireme.client.informer.Informer;
import io.trireme.controllers.device.DeviceClass;
import io.trireme.controllers.device.PodResourceClaims;
import io.trireme.controllers.device.ResourceClaim;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** A pod's claims as the caches show them, and the requests of those that are not allocated. */
final class PodDemand {
    private static final int CLAIMS_MAX = 32;
    private static final int REQUESTS_MAX = 256;

    /** All selectors of a pod must fit into the cache at once. */
    private static final int SELECTOR_WEIGHT_MAX = SelectorCache.WEIGHT_MAX / 4;

    /** Includes the claim for extended resources, which may not be stored yet. */
    final List<ResourceClaim> claims;

    final Optional<ExtendedClaim> extended;

    /** The alternatives for each request, best first. */
    final List<List<Request>> requests = new ArrayList<>();

    private final Map<String, CompletableFuture<DeviceSelector>> selectors = new HashMap<>();
    private final Function<ObjectKey, Optional<DeviceClass>> classes;
    private int requestCount;

    /**
     * @throws ClaimException if a claim is unusable, a class is missing or a limit is exceeded
     */
    PodDemand(
            Pod pod,
            Map<String, String> extendedClasses,
            Informer<ResourceClaim> stored,
            Function<ObjectKey, Optional<DeviceClass>> classes,
            SelectorCache cache) {
        claims = requireClaims(pod, stored);
        extended =
                extendedClasses.isEmpty()
                        ? Optional.empty()
                        : Optional.of(new ExtendedClaim(pod, extendedClasses));
        extended.ifPresent(one ->
                claims.add(
                        requireUsable(
                                pod, stored.find(ObjectKey.of(one.claim)).orElse(one.claim))));
        this.classes = classes;
        claims.stream().filter(claim -> !claim.allocated()).forEach(this::read);
        List<String> expressions =
                requests.stream()
                        .flatMap(List::stream)
                        .flatMap(Request::expressions)
                        .distinct()
                        .toList();
        requireAtMost(
                expressions.stream().mapToLong(SelectorCache::weight).sum(),
                SELECTOR_WEIGHT_MAX,
                "characters of device selectors per pod");
        expressions.forEach(expression -> selectors.put(expression, cache.compile(expression)));
    }

    private static List<ResourceClaim> requireClaims(Pod pod, Informer<ResourceClaim> cache) {
        requireAtMost(PodResourceClaims.entries(pod).size(), CLAIMS_MAX, "resource claims per pod");
        List<PodResourceClaim> awaited = PodResourceClaims.ungenerated(pod);
        if (!awaited.isEmpty()) {
            throw new ClaimException(
                    "ResourceClaim not created yet from template \"%s\""
                            .formatted(awaited.getFirst().getResourceClaimTemplateName()));
        }
        var claims = new ArrayList<ResourceClaim>();
        for (ObjectKey key : PodResourceClaims.all(pod)) {
            String name = "resourceclaim \"" + key.name() + '"';
            ResourceClaim claim =
                    cache.find(key).orElseThrow(() -> new ClaimException(name + " not found"));
            claims.add(requireUsable(pod, claim));
        }
        return claims;
    }

    private static ResourceClaim requireUsable(Pod pod, ResourceClaim claim) {
        String name = "resourceclaim \"" + claim.name() + '"';
        if (!PodResourceClaims.mayUse(pod, claim)) {
            throw new ClaimException(name + " was not created for this pod");
        }
        if (claim.isMarkedForDeletion()) {
            throw new ClaimException(name + " is being deleted");
        }
        if (claim.consumers().size() >= ResourceClaim.CONSUMERS_MAX && !claim.reservedFor(pod)) {
            throw new ClaimException(
                    name + " is at its limit of " + ResourceClaim.CONSUMERS_MAX + " consumers");
        }
        return claim;
    }

    /** Completes when every selector has compiled or failed to. */
    CompletableFuture<?> compilation() {
        return CompletableFuture.allOf(selectors.values().toArray(CompletableFuture<?>[]::new));
    }

    private void read(ResourceClaim claim) {
        long devices = 0;
        for (JsonNode json : objects(claim.spec(), "devices", "requests")) {
            String name = text(json, "name");
            var alternatives = new ArrayList<Request>();
            for (JsonNode sub : json.path("firstAvailable")) {
                alternatives.add(request(claim, name + "/" + text(sub, "name"), sub));
            }
            if (alternatives.isEmpty()) {
                alternatives.add(request(claim, name, json.path("exactly")));
            }
            devices += alternatives.stream().mapToLong(one -> one.count).min().orElseThrow();
            requests.add(alternatives);
        }
        requireAtMost(devices, ResourceClaim.DEVICES_MAX, "devices in claim " + claim.name());
    }

    private Request request(ResourceClaim claim, String name, JsonNode json) {
        requireAtMost(++requestCount, REQUESTS_MAX, "device requests per pod");
        String className = text(json, "deviceClassName");
        Optional<DeviceClass> deviceClass = classes.apply(ObjectKey.clusterScoped(className));
        if (deviceClass.isEmpty()) {
            throw new ClaimException(
                    "request " + name + ": device class " + className + " does not exist");
        }
        return new Request(claim, name, json, deviceClass.get(), selectors);
    }

    private static void requireAtMost(long actual, long limit, String what) {
        if (actual > limit) {
            throw new ClaimException("the limit of " + limit + " " + what + " is exceeded");
        }
    }
}
