package io.trireme.scheduler.plugins.dynamicresources;

import static io.trireme.api.kinds.Fields.flag;
import static io.trireme.api.kinds.Fields.objects;
import static io.trireme.api.kinds.Fields.text;

import io.trireme.api.pod.NodeSelectors;
import io.trireme.client.json.ObjectCodec;
import io.trireme.controllers.device.ResourceClaim;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/** The {@code status.allocation} of a claim, from the devices that were picked for it. */
final class AllocationResults {
    private AllocationResults() {}

    /**
     * @param podPicks may include those of other claims
     */
    static ObjectNode of(
            ResourceClaim claim, List<Pick> podPicks, String nodeName, RandomGenerator random) {
        List<Pick> picks =
                podPicks.stream().filter(pick -> pick.request().claim.equals(claim)).toList();
        ObjectNode allocation = JsonNodeFactory.instance.objectNode();
        ObjectNode devices = allocation.putObject("devices");
        picks.forEach(
                pick -> describe(pick, devices.withArrayProperty("results").addObject(), random));
        addConfig(claim, picks.stream().map(Pick::request).distinct().toList(), devices);
        ObjectNode term = nodeTerm(picks.stream().map(Pick::device).toList(), nodeName);
        if (!term.isEmpty()) {
            allocation.putObject("nodeSelector").putArray("nodeSelectorTerms").add(term);
        }
        return allocation;
    }

    private static void describe(Pick pick, ObjectNode result, RandomGenerator random) {
        Device device = pick.device();
        result.put("request", pick.request().name)
                .put("driver", device.pool.driver)
                .put("pool", device.pool.name)
                .put("device", text(device.json, "name"));
        if (pick.request().adminAccess) {
            result.put("adminAccess", true);
        }
        copy("tolerations", pick.request().json, result);
        copy("bindingConditions", device.json, result);
        copy("bindingFailureConditions", device.json, result);
        if (device.shareable) {
            result.put("shareID", new UUID(random.nextLong(), random.nextLong()).toString());
            pick.consumed()
                    .forEach((name, amount) ->
                            result.withObjectProperty("consumedCapacity")
                                    .put(name, amount.toString()));
        }
    }

    /** The claim's configuration comes last, because drivers let later entries win. */
    private static void addConfig(ResourceClaim claim, List<Request> requests, ObjectNode devices) {
        var byClass =
                requests.stream()
                        .collect(
                                Collectors.groupingBy(
                                        one -> one.deviceClass.name(),
                                        LinkedHashMap::new,
                                        Collectors.toList()));
        for (List<Request> ofClass : byClass.values()) {
            for (ObjectNode config : objects(ofClass.getFirst().deviceClass.spec(), "config")) {
                ArrayNode names = addEntry(devices, "FromClass", config).putArray("requests");
                ofClass.forEach(request -> names.add(request.name));
            }
        }
        for (ObjectNode config : objects(claim.spec(), "devices", "config")) {
            if (requests.isEmpty()
                    || requests.stream().anyMatch(request -> request.isCoveredBy(config))) {
                addEntry(devices, "FromClaim", config);
            }
        }
    }

    private static ObjectNode addEntry(ObjectNode devices, String source, ObjectNode config) {
        return devices.withArrayProperty("config").addObject().put("source", source).setAll(config);
    }

    /** The nodes that reach all devices. The API allows one term in a device's node selector. */
    private static ObjectNode nodeTerm(List<Device> devices, String nodeName) {
        ObjectNode term = JsonNodeFactory.instance.objectNode();
        if (devices.stream()
                .anyMatch(
                        one -> !one.reach.nodeName().isEmpty() || flag(one.json, "bindsToNode"))) {
            term.putArray("matchFields")
                    .addObject()
                    .put("key", NodeSelectors.NAME_FIELD)
                    .put("operator", "In")
                    .putArray("values")
                    .add(nodeName);
            return term;
        }
        for (String field : List.of("matchExpressions", "matchFields")) {
            devices.stream()
                    .flatMap(device -> device.reach.terms().stream())
                    .flatMap(one -> ObjectCodec.toTree(one).path(field).valueStream())
                    .distinct()
                    .forEach(requirement -> term.withArrayProperty(field).add(requirement));
        }
        return term;
    }

    private static void copy(String list, JsonNode from, ObjectNode to) {
        if (!from.path(list).isEmpty()) {
            to.set(list, from.get(list));
        }
    }
}
