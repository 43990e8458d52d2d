package io.trireme.api.kinds.core;

import io.trireme.api.kinds.Fields;
import io.trireme.api.kinds.KindRules;
import io.trireme.api.kinds.KindRulesBuilder;
import io.trireme.api.kinds.KindRulesBuilder.StatusMetadata;
import io.trireme.api.kinds.NameRules;
import io.trireme.api.kinds.Quantities;

import tools.jackson.databind.node.ObjectNode;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;

/** The smaller kinds of the core group, and Leases and PriorityClasses. */
public final class CoreRules {
    static final String NAMESPACE_NAME_LABEL = "kubernetes.io/metadata.name";

    private static final List<String> NODE_INFO =
            List.of(
                    "machineID",
                    "systemUUID",
                    "bootID",
                    "kernelVersion",
                    "osImage",
                    "containerRuntimeVersion",
                    "kubeletVersion",
                    "kubeProxyVersion",
                    "operatingSystem",
                    "architecture");

    private CoreRules() {}

    public static KindRules namespace() {
        return new KindRulesBuilder()
                .emptyFields(object -> {
                    Fields.child(object, "spec");
                    Fields.child(object, "status");
                })
                .defaults(CoreRules::namespaceDefaults)
                .nameRule(NameRules.LABEL)
                .status(StatusMetadata.ALL_OPEN)
                .onCreate(CoreRules::namespaceCreate)
                .onUpdate((object, before) ->
                        Fields.copy(
                                Fields.child(before, "spec"),
                                Fields.child(object, "spec"),
                                "finalizers"))
                .checkCreate(NamespaceCheck::create)
                .checkStatusUpdate(NamespaceCheck::status)
                .subresource(
                        "finalize",
                        new KindRulesBuilder()
                                .onUpdate((object, before) -> Fields.copy(before, object, "status"))
                                .checkUpdate(NamespaceCheck::finalizers)
                                .build())
                .build();
    }

    private static void namespaceDefaults(ObjectNode object) {
        Fields.putIfAbsent(Fields.child(object, "status"), "phase", "Active");
        var metadata = Fields.child(object, "metadata");
        String name = Fields.text(metadata, "name");
        if (!name.isEmpty()) {
            Fields.child(metadata, "labels").put(NAMESPACE_NAME_LABEL, name);
        }
    }

    private static void namespaceCreate(ObjectNode object) {
        // With generateName the name is known only now.
        namespaceDefaults(object);
        object.putObject("status").put("phase", "Active");
        var spec = Fields.child(object, "spec");
        if (!Fields.strings(spec, "finalizers").contains("kubernetes")) {
            spec.withArray("finalizers").add("kubernetes");
        }
    }

    public static KindRules node() {
        return new KindRulesBuilder()
                .emptyFields(CoreRules::nodeFields)
                .defaults(CoreRules::nodeDefaults)
                .status(StatusMetadata.ALL_OPEN)
                .statusSetOnCreate()
                .onCreate(CoreRules::withoutDynamicConfig)
                .onUpdate(CoreRules::keepDynamicConfig)
                .onStatusUpdate(CoreRules::keepDynamicConfig)
                .warnings(CoreWarnings::node)
                .check(NodeCheck::check)
                .checkUpdate(NodeCheck::update)
                .checkStatusUpdate(NodeCheck::update)
                .build();
    }

    private static void nodeFields(ObjectNode object) {
        Fields.child(object, "spec");
        var status = Fields.child(object, "status");
        var endpoint = Fields.child(Fields.child(status, "daemonEndpoints"), "kubeletEndpoint");
        Fields.putIfAbsent(endpoint, "Port", 0);
        var info = Fields.child(status, "nodeInfo");
        NODE_INFO.forEach(field -> Fields.putIfAbsent(info, field, ""));
    }

    private static void nodeDefaults(ObjectNode object) {
        podRanges(Fields.child(object, "spec"));
        var status = Fields.child(object, "status");
        Quantities.canonicalize(status.path("capacity"));
        Quantities.canonicalize(status.path("allocatable"));
        if (!Fields.empty(status, "capacity") && !Fields.has(status, "allocatable")) {
            Fields.child(status, "allocatable")
                    .setAll((ObjectNode) status.get("capacity").deepCopy());
        }
    }

    /** The single range of addresses is the first of the list; where they differ, it wins. */
    private static void podRanges(ObjectNode spec) {
        String range = Fields.text(spec, "podCIDR");
        var all = Fields.strings(spec, "podCIDRs");
        if (!range.isEmpty() && (all.isEmpty() || !all.getFirst().equals(range))) {
            spec.putArray("podCIDRs").add(range);
        } else if (range.isEmpty() && !all.isEmpty()) {
            spec.put("podCIDR", all.getFirst());
        }
    }

    /**
     * Dynamic kubelet configuration has been removed; only Nodes that have its fields keep them.
     */
    private static void withoutDynamicConfig(ObjectNode node) {
        keepDynamicConfig(node, node.objectNode());
    }

    private static void keepDynamicConfig(ObjectNode node, ObjectNode before) {
        if (!Fields.has(before, "spec", "configSource")) {
            Fields.child(node, "spec").remove("configSource");
        }
        if (!Fields.has(before, "status", "config")) {
            Fields.child(node, "status").remove("config");
        }
    }

    public static KindRules configMap() {
        return new KindRulesBuilder()
                .check(CoreCheck::configMap)
                .checkUpdate(CoreCheck::configMapUpdate)
                .build();
    }

    public static KindRules secret() {
        return new KindRulesBuilder()
                .defaults(CoreRules::secretDefaults)
                .check(CoreCheck::secret)
                .checkUpdate(CoreCheck::secretUpdate)
                .warnings(CoreWarnings::secret)
                .build();
    }

    /** Plain text is a convenience of writers; only its bytes are kept. */
    private static void secretDefaults(ObjectNode object) {
        Fields.putIfAbsent(object, "type", "Opaque");
        if (object.remove("stringData") instanceof ObjectNode plain && !plain.isEmpty()) {
            var data = Fields.child(object, "data");
            plain.forEachEntry((key, text) ->
                    data.put(
                            key,
                            Base64.getEncoder()
                                    .encodeToString(
                                            text.stringValue("")
                                                    .getBytes(StandardCharsets.UTF_8))));
        }
    }

    public static KindRules serviceAccount() {
        return new KindRulesBuilder()
                .onCreate(CoreRules::secretNames)
                .onUpdate((object, _) -> secretNames(object))
                .warnings(CoreWarnings::serviceAccount)
                .build();
    }

    /** An account's Secrets are in its namespace, so only their names are kept. */
    private static void secretNames(ObjectNode account) {
        Fields.objects(account, "secrets").forEach(secret -> secret.retain("name"));
    }

    public static KindRules event() {
        return new KindRulesBuilder()
                .emptyFields(object -> {
                    Fields.child(object, "involvedObject");
                    Fields.child(object, "source");
                    Fields.nullIfAbsent(object, "firstTimestamp");
                    Fields.nullIfAbsent(object, "lastTimestamp");
                    Fields.nullIfAbsent(object, "eventTime");
                    Fields.putIfAbsent(object, "reportingComponent", "");
                    Fields.putIfAbsent(object, "reportingInstance", "");
                })
                .unqualifiedFinalizers()
                .check(EventCheck::check)
                .updateMayCreate()
                .build();
    }

    public static KindRules eventsGroupEvent() {
        return new KindRulesBuilder()
                .emptyFields(object -> {
                    Fields.nullIfAbsent(object, "eventTime");
                    Fields.child(object, "regarding");
                    Fields.child(object, "deprecatedSource");
                    Fields.nullIfAbsent(object, "deprecatedFirstTimestamp");
                    Fields.nullIfAbsent(object, "deprecatedLastTimestamp");
                })
                .check(EventCheck::checkInEventsGroup)
                .checkCreate(EventCheck::createInEventsGroup)
                .checkUpdate(EventCheck::updateInEventsGroup)
                .updateMayCreate()
                .build();
    }

    public static KindRules lease() {
        return new KindRulesBuilder()
                .emptyFields(object -> Fields.child(object, "spec"))
                .onCreate(CoreRules::withoutCoordination)
                .onUpdate((object, _) -> withoutCoordination(object))
                .unqualifiedFinalizers()
                .check(CoreCheck::lease)
                .updateMayCreate()
                .updateNeedsVersion()
                .build();
    }

    /** Fields of the feature CoordinatedLeaderElection, which is off by default. */
    private static void withoutCoordination(ObjectNode lease) {
        Fields.child(lease, "spec").remove(List.of("strategy", "preferredHolder"));
    }

    public static KindRules priorityClass() {
        return new KindRulesBuilder()
                .emptyFields(object -> Fields.putIfAbsent(object, "value", 0))
                .defaults(object ->
                        Fields.putIfAbsent(object, "preemptionPolicy", "PreemptLowerPriority"))
                .generationOne()
                .check(CoreCheck::priorityClass)
                .checkUpdate(CoreCheck::priorityClassUpdate)
                .build();
    }
}
