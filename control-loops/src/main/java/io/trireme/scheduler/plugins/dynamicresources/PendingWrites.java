package io.trireme.scheduler.plugins.dynamicresources;

import static io.trireme.api.kinds.Fields.objects;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;

import io.trireme.client.ObjectKey;
import io.trireme.client.informer.Informer;
import io.trireme.controllers.device.ResourceClaim;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The allocations and releases that the informer does not show yet, for all profiles.
 *
 * <p>Each write is conditional on one version of its claim. Once it is sent, it may be applied at
 * any time until the claim changes, whatever the response was. So it stays here until the informer
 * shows a later version. The scheduling thread owns the maps.
 */
final class PendingWrites {
    private static final String BY_DEVICE = "device";

    /** One write. Any thread may use it. */
    static final class Write {
        final ResourceClaim claim;

        /** A missing node for a release. */
        final JsonNode allocation;

        /** Completes when a release or a failed allocation no longer blocks other pods. */
        final CompletableFuture<Void> cleared = new CompletableFuture<>();

        /**
         * The version that the write is conditional on. It is set before the write is sent, and
         * after the informer has shown the claim.
         */
        volatile Optional<ResourceClaim> base = Optional.empty();

        Write(ResourceClaim claim, JsonNode allocation) {
            this.claim = claim;
            this.allocation = allocation;
        }

        boolean isSettledIn(ResourceClaim cached) {
            return base.filter(sent -> cached.revision() > sent.revision()).isPresent();
        }

        private List<ObjectNode> results() {
            return objects(allocation, "devices", "results");
        }
    }

    private final Informer<ResourceClaim> claims;
    private final Map<ObjectKey, Write> byClaim = new HashMap<>();
    private final ListMultimap<String, Write> byDevice = ArrayListMultimap.create();

    PendingWrites(Informer<ResourceClaim> claims) {
        this.claims = claims;
        claims.addIndex(BY_DEVICE, claim -> claim.results().stream().map(Device::idOf).toList());
    }

    /** Registers a write, for a claim for which {@link #find} has none. */
    Write add(ResourceClaim claim, JsonNode allocation) {
        remove(claim);
        var write = new Write(claim, allocation);
        byClaim.put(ObjectKey.of(claim), write);
        write.results().forEach(result -> byDevice.put(Device.idOf(result), write));
        return write;
    }

    /** The write that this version of a claim does not reflect. */
    Optional<Write> find(ResourceClaim cached) {
        return Optional.ofNullable(byClaim.get(ObjectKey.of(cached)))
                .filter(write ->
                        !write.cleared.isDone()
                                && !(cached.stored()
                                        ? write.isSettledIn(cached)
                                        : isSettled(write)));
    }

    /** Any thread may call it. */
    boolean isSettled(Write write) {
        return write.cleared.isDone()
                || (write.base.isPresent()
                        && claims.find(ObjectKey.of(write.claim))
                                .map(write::isSettledIn)
                                .orElse(true));
    }

    /** Frees the memory of a claim's write if it is settled. */
    void prune(ResourceClaim changed) {
        Write write = byClaim.get(ObjectKey.of(changed));
        if (write != null && isSettled(write)) {
            remove(changed);
        }
    }

    /**
     * The stored and the pending allocation results of a device. The informer is read last, so that
     * no write is missed on its way there.
     *
     * @param blockers receives the pending writes among them
     */
    List<JsonNode> results(String deviceId, Consumer<Write> blockers) {
        var byKey = new HashMap<ObjectKey, List<ObjectNode>>();
        for (Write write : byDevice.get(deviceId)) {
            if (!isSettled(write)) {
                byKey.put(ObjectKey.of(write.claim), write.results());
                blockers.accept(write);
            }
        }
        claims.byIndex(BY_DEVICE, deviceId)
                .forEach(claim -> byKey.put(ObjectKey.of(claim), claim.results()));
        return byKey.values().stream()
                .<JsonNode>flatMap(List::stream)
                .filter(result -> Device.idOf(result).equals(deviceId))
                .toList();
    }

    private void remove(ResourceClaim claim) {
        Write write = byClaim.remove(ObjectKey.of(claim));
        if (write != null) {
            write.results().forEach(result -> byDevice.remove(Device.idOf(result), write));
        }
    }
}
