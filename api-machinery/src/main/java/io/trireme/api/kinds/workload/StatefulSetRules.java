package io.trireme.api.kinds.workload;

import io.trireme.api.kinds.DefaultTable;
import io.trireme.api.kinds.Fields;
import io.trireme.api.kinds.KindRules;
import io.trireme.api.kinds.KindRulesBuilder;
import io.trireme.api.kinds.KindRulesBuilder.StatusMetadata;
import io.trireme.api.kinds.NameRules;
import io.trireme.api.kinds.Quantities;
import io.trireme.api.kinds.Warnings;
import io.trireme.api.kinds.catalog.FeatureGate;
import io.trireme.api.kinds.pod.PodSpecDefaults;
import io.trireme.api.kinds.pod.PodWarnings;
import io.trireme.api.kinds.storage.StorageWarnings;

import tools.jackson.databind.node.ObjectNode;

import java.util.Optional;

/** StatefulSets: their defaults and what their strategy does. */
public final class StatefulSetRules {
    private static final DefaultTable SPEC =
            new DefaultTable(
                    """
                    replicas = 1
                    podManagementPolicy = "OrderedReady"
                    revisionHistoryLimit = 10
                    persistentVolumeClaimRetentionPolicy+.whenDeleted = "Retain"
                    persistentVolumeClaimRetentionPolicy+.whenScaled = "Retain"
                    volumeClaimTemplates[].spec.volumeMode = "Filesystem"
                    volumeClaimTemplates[].status+.phase = "Pending"
                    """);

    private StatefulSetRules() {}

    public static KindRules rules() {
        return common().defaults(StatefulSetRules::applyDefaults)
                .onCreate(StatefulSetRules::dropMaxUnavailable)
                .onUpdate(StatefulSetRules::keepMaxUnavailable)
                .build();
    }

    /** With {@link FeatureGate#MAX_UNAVAILABLE_STATEFUL_SET}. */
    public static KindRules withMaxUnavailable() {
        return common().defaults(StatefulSetRules::applyDefaultsWithMaxUnavailable).build();
    }

    private static KindRulesBuilder common() {
        return new KindRulesBuilder()
                .emptyFields(StatefulSetRules::emptyFields)
                .nameRule(NameRules.LABEL)
                .status(StatusMetadata.ALL_OPEN)
                .generation("spec")
                .checkCreate(StatefulSetCheck::create)
                .checkUpdate(StatefulSetCheck::update)
                .checkStatusUpdate(StatefulSetCheck::status)
                .warnings(PodWarnings.ofTemplate("spec.template"))
                .warnings(StatefulSetRules::warn);
    }

    private static void warn(ObjectNode set, Optional<ObjectNode> before, Warnings warnings) {
        // Kubernetes names the field differently on update.
        String suffix = before.isPresent() ? ".Spec" : "";
        Warnings.each(
                set,
                "",
                "spec.volumeClaimTemplates[]",
                (claim, at) ->
                        StorageWarnings.claimSpec(claim.path("spec"), at + suffix, warnings));
        if (Fields.number(set, "spec", "revisionHistoryLimit") < 0) {
            warnings.add(
                    "spec.revisionHistoryLimit",
                    "a negative value retains all historical revisions; a value >= 0 is recommended");
        }
    }

    private static void emptyFields(ObjectNode object) {
        WorkloadRules.emptyTemplate(object);
        var spec = Fields.child(object, "spec");
        Fields.putIfAbsent(spec, "serviceName", "");
        Fields.child(spec, "updateStrategy");
        if (spec.get("ordinals") instanceof ObjectNode ordinals) {
            Fields.putIfAbsent(ordinals, "start", 0);
        }
        for (var claim : Fields.objects(spec, "volumeClaimTemplates")) {
            Fields.child(claim, "metadata");
            Fields.child(Fields.child(claim, "spec"), "resources");
            Fields.child(claim, "status");
        }
        var status = Fields.child(object, "status");
        Fields.putIfAbsent(status, "replicas", 0);
        Fields.putIfAbsent(status, "availableReplicas", 0);
        WorkloadRules.emptyConditions(status);
    }

    private static void applyDefaults(ObjectNode object) {
        var spec = Fields.child(object, "spec");
        PodSpecDefaults.apply(Fields.at(spec, "template", "spec"));
        SPEC.apply(spec);
        var strategy = Fields.child(spec, "updateStrategy");
        if (Fields.empty(strategy, "type")) {
            Fields.child(strategy.put("type", "RollingUpdate"), "rollingUpdate");
        }
        // A strategy that names only its type gets no partition, so that it can become OnDelete.
        if (Fields.text(strategy, "type").equals("RollingUpdate")
                && strategy.get("rollingUpdate") instanceof ObjectNode update) {
            Fields.putIfAbsent(update, "partition", 0);
        }
        for (var claim : Fields.objects(spec, "volumeClaimTemplates")) {
            claim.put("kind", "PersistentVolumeClaim").put("apiVersion", "v1");
            Quantities.canonicalizeResources(Fields.at(claim, "spec", "resources"));
        }
    }

    private static void applyDefaultsWithMaxUnavailable(ObjectNode object) {
        applyDefaults(object);
        if (Fields.at(object, "spec", "updateStrategy", "rollingUpdate")
                instanceof ObjectNode update) {
            Fields.putIfAbsent(update, "maxUnavailable", 1);
        }
    }

    /** Without its gate the field is for those only that have it already. */
    private static void dropMaxUnavailable(ObjectNode object) {
        if (Fields.at(object, "spec", "updateStrategy", "rollingUpdate")
                instanceof ObjectNode update) {
            update.remove("maxUnavailable");
        }
    }

    private static void keepMaxUnavailable(ObjectNode object, ObjectNode before) {
        if (!Fields.has(before, "spec", "updateStrategy", "rollingUpdate", "maxUnavailable")) {
            dropMaxUnavailable(object);
        }
    }
}
