package io.trireme.scheduler.plugins.dynamicresources;

import static io.trireme.api.kinds.Fields.text;

import io.trireme.api.pod.Timestamps;
import io.trireme.controllers.device.ResourceClaim;

import tools.jackson.databind.JsonNode;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The state of devices that a driver has to prepare before their pod is bound (KEP-5007). */
enum BindingConditions {
    MET,
    WAITING,
    FAILED,
    TIMED_OUT;

    static BindingConditions of(ResourceClaim claim, Instant now, Duration timeout) {
        boolean met = true;
        for (JsonNode result : claim.results()) {
            Set<JsonNode> reported = trueConditions(claim, result);
            if (result.path("bindingFailureConditions")
                    .valueStream()
                    .anyMatch(reported::contains)) {
                return FAILED;
            }
            met &= result.path("bindingConditions").valueStream().allMatch(reported::contains);
        }
        if (met) {
            return MET;
        }
        Instant since =
                Timestamps.parse(text(claim.allocation(), "allocationTimestamp")).orElse(now);
        return now.isAfter(since.plus(timeout)) ? TIMED_OUT : WAITING;
    }

    Optional<String> findFailure(ResourceClaim claim) {
        return switch (this) {
            case MET, WAITING -> Optional.empty();
            case FAILED -> Optional.of("device binding failed for claim " + claim.name());
            case TIMED_OUT -> Optional.of("device binding timed out for claim " + claim.name());
        };
    }

    private static Set<JsonNode> trueConditions(ResourceClaim claim, JsonNode result) {
        return claim.status()
                .path("devices")
                .valueStream()
                .filter(device ->
                        Device.idOf(device).equals(Device.idOf(result))
                                && text(device, "shareID").equals(text(result, "shareID")))
                .flatMap(device -> device.path("conditions").valueStream())
                .filter(condition -> text(condition, "status").equals("True"))
                .map(condition -> condition.path("type"))
                .collect(Collectors.toSet());
    }
}
