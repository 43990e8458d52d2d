package io.trireme.scheduler.plugins.dynamicresources;

import static io.trireme.api.kinds.Fields.flag;
import static io.trireme.api.kinds.Fields.number;
import static io.trireme.api.kinds.Fields.text;

import io.fabric8.kubernetes.api.model.Toleration;
import io.trireme.api.cel.DeviceSelector;
import io.trireme.api.pod.Tolerations;
import io.trireme.client.ObjectKey;
import io.trireme.controllers.device.DeviceClass;
import io.trireme.controllers.device.DeviceObject;
import io.trireme.controllers.device.DeviceTaints;
import io.trireme.controllers.device.ResourceClaim;

import tools.jackson.databind.JsonNode;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** An exact request of a claim, or one subrequest of a prioritized list, during one attempt. */
final class Request {
    /** The steps for presenting a device to a selector, which CEL's cost leaves out. */
    private static final int EVALUATION_STEPS = 10;

    final ResourceClaim claim;

    /** {@code REQUEST} or {@code REQUEST/SUBREQUEST}. */
    final String name;

    final JsonNode json;
    final DeviceClass deviceClass;
    final boolean wantsAll;
    final boolean adminAccess;

    /** The least number of devices. */
    final long count;

    final List<JsonNode> constraints;

    private final Map<String, CompletableFuture<DeviceSelector>> selectors;
    private final List<Toleration> tolerations;
    private final Map<Device, Boolean> selected = new HashMap<>();

    /**
     * @param selectors has compiled {@link #expressions} by the first call of {@link #selects}
     */
    Request(
            ResourceClaim claim,
            String name,
            JsonNode json,
            DeviceClass deviceClass,
            Map<String, CompletableFuture<DeviceSelector>> selectors) {
        this.claim = claim;
        this.name = name;
        this.json = json;
        this.deviceClass = deviceClass;
        this.selectors = selectors;
        wantsAll = text(json, "allocationMode").equals("All");
        adminAccess = flag(json, "adminAccess");
        count = Math.clamp(number(json, "count"), 1, Integer.MAX_VALUE);
        tolerations = DeviceTaints.tolerations(json);
        constraints =
                claim.spec()
                        .path("devices")
                        .path("constraints")
                        .valueStream()
                        .filter(this::isCoveredBy)
                        .toList();
    }

    /** Whether a constraint or configuration of its claim applies to it. */
    boolean isCoveredBy(JsonNode entry) {
        JsonNode names = entry.path("requests");
        return names.isEmpty()
                || names.valueStream()
                        .map(JsonNode::asString)
                        .anyMatch(one -> name.equals(one) || name.startsWith(one + "/"));
    }

    Stream<String> expressions() {
        return Stream.of(deviceClass.spec(), json)
                .flatMap(holder -> holder.path("selectors").valueStream())
                .map(selector -> text(selector, "cel", "expression"));
    }

    boolean tolerates(Device device) {
        return device.taints.isEmpty()
                || device.taints.stream()
                        .allMatch(taint ->
                                tolerations.stream()
                                        .anyMatch(one -> Tolerations.tolerates(one, taint)));
    }

    /** Whether the device is of the wanted kind and size, free or not. */
    boolean selects(Device device, SearchBudget budget) {
        budget.charge(1);
        return selected.computeIfAbsent(
                device,
                _ ->
                        matches(deviceClass, deviceClass.spec(), device, budget)
                                && matches(claim, json, device, budget)
                                && Capacities.consumed(json, device).isPresent());
    }

    private boolean matches(
            DeviceObject source, JsonNode holder, Device device, SearchBudget budget) {
        JsonNode list = holder.path("selectors");
        for (int i = 0; i < list.size(); i++) {
            var selector = selectors.get(text(list.get(i), "cel", "expression"));
            if (selector.isCompletedExceptionally()) {
                throw failure(source, i, "compile error: " + selector.exceptionNow().getMessage());
            }
            budget.charge(EVALUATION_STEPS);
            var result =
                    selector.resultNow()
                            .evaluate(device.pool.driver, device.json, budget.available());
            budget.charge(result.cost());
            if (result.error().isPresent()) {
                throw failure(source, i, "runtime error: " + result.error().get());
            }
            if (!result.matches()) {
                return false;
            }
        }
        return true;
    }

    private static ClaimException failure(DeviceObject source, int index, String problem) {
        return new ClaimException(
                "%s %s: selector #%d: CEL %.500s"
                        .formatted(
                                source instanceof DeviceClass ? "class" : "claim",
                                ObjectKey.of(source),
                                index,
                                problem));
    }

    @Override
    public String toString() {
        return "request " + name + " of claim " + claim.name();
    }
}
