package io.trireme.api.kinds.device;

import io.trireme.api.kinds.DefaultTable;
import io.trireme.api.kinds.Fields;
import io.trireme.api.kinds.KindRules;
import io.trireme.api.kinds.KindRulesBuilder;
import io.trireme.api.kinds.KindRulesBuilder.StatusMetadata;
import io.trireme.api.kinds.KindRulesBuilder.UpdateCheck;
import io.trireme.api.kinds.Warnings;
import io.trireme.api.text.GoText;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Locale;

/** The kinds of resource.k8s.io: devices that nodes offer, and claims to them. */
public final class DeviceRules {
    private static final String RESOURCE = "io.k8s.api.resource.v1.";
    private static final DefaultTable CLAIM =
            new DefaultTable(
                    """
                    requests[].exactly.allocationMode = "ExactCount"
                    requests[].exactly.tolerations[].operator = "Equal"
                    requests[].firstAvailable[].allocationMode = "ExactCount"
                    requests[].firstAvailable[].tolerations[].operator = "Equal"
                    """);

    private DeviceRules() {}

    public static KindRules deviceClass() {
        return new KindRulesBuilder()
                .shownFields(RESOURCE + "DeviceClass")
                .generation("spec")
                .check(DeviceClassCheck::deviceClass)
                .build();
    }

    public static KindRules claim() {
        return new KindRulesBuilder()
                .shownFields(RESOURCE + "ResourceClaim")
                .defaults(object -> claimDefaults(Fields.at(object, "spec", "devices")))
                .status(StatusMetadata.ALL_KEPT)
                .onCreate(object -> storedRequests(Fields.at(object, "spec", "devices")))
                .onUpdate((object, _) -> storedRequests(Fields.at(object, "spec", "devices")))
                .checkCreate((object, problems) ->
                        DeviceClaimCheck.claim(
                                Fields.at(object, "spec", "devices"), "spec.devices", problems))
                .checkUpdate(specStays("ResourceClaimSpec"))
                .onStatusUpdate(DeviceStatusCheck::dropDeallocated)
                .checkStatusUpdate(DeviceStatusCheck::status)
                .build();
    }

    public static KindRules claimTemplate() {
        return new KindRulesBuilder()
                .shownFields(RESOURCE + "ResourceClaimTemplate")
                .defaults(object -> claimDefaults(Fields.at(object, "spec", "spec", "devices")))
                .onCreate(object -> storedRequests(Fields.at(object, "spec", "spec", "devices")))
                .onUpdate(
                        (object, _) -> storedRequests(Fields.at(object, "spec", "spec", "devices")))
                .checkCreate(DeviceClaimCheck::template)
                .checkUpdate(specStays("ResourceClaimTemplateSpec"))
                .build();
    }

    private static UpdateCheck specStays(String definition) {
        return (object, before, problems) ->
                problems.immutable(
                        "spec", RESOURCE + definition, object.path("spec"), before.path("spec"));
    }

    private static void claimDefaults(JsonNode devices) {
        CLAIM.apply(devices);
        for (var request : Fields.objects(devices, "requests")) {
            countOne(request.path("exactly"));
            request.path("firstAvailable").forEach(DeviceRules::countOne);
        }
    }

    /** A count of zero is none given. */
    private static void countOne(JsonNode request) {
        if (request instanceof ObjectNode object
                && Fields.text(object, "allocationMode").equals("ExactCount")
                && Fields.number(object, "count") == 0) {
            object.put("count", 1);
        }
    }

    /** In protobuf, in which Kubernetes stores, a list without elements is no list. */
    private static void storedRequests(JsonNode devices) {
        if (devices instanceof ObjectNode object) {
            Fields.nullIfEmpty(object, "requests");
        }
    }

    public static KindRules slice() {
        return new KindRulesBuilder()
                .shownFields(RESOURCE + "ResourceSlice")
                .generation("spec")
                .defaults(DeviceRules::dropDisabledSliceFields)
                .warnings(DeviceRules::warnOfDriverName)
                .checkCreate(SliceCheck::slice)
                .checkUpdate(SliceCheck::sliceUpdate)
                .build();
    }

    /**
     * Fields of DRANodeAllocatableResources and DRAListTypeAttributes, which are off by default.
     */
    private static void dropDisabledSliceFields(ObjectNode slice) {
        for (var device : Fields.objects(slice, "spec", "devices")) {
            device.remove("nodeAllocatableResourceMappings");
            Fields.objects(device, "attributes")
                    .forEach(
                            value -> value.remove(List.of("ints", "bools", "strings", "versions")));
        }
    }

    private static void warnOfDriverName(ObjectNode slice, Warnings warnings) {
        String driver = Fields.text(slice, "spec", "driver");
        if (!driver.equals(driver.toLowerCase(Locale.ROOT))) {
            warnings.add(
                    "spec.driver",
                    "driver names should be lowercase; "
                            + GoText.quoted(driver)
                            + " contains uppercase characters");
        }
    }
}
