package io.trireme.api.kinds.workload;

import io.trireme.api.kinds.DefaultTable;
import io.trireme.api.kinds.Fields;
import io.trireme.api.kinds.KindRules;
import io.trireme.api.kinds.KindRulesBuilder;
import io.trireme.api.kinds.KindRulesBuilder.StatusMetadata;
import io.trireme.api.kinds.pod.PodSpecDefaults;
import io.trireme.api.kinds.pod.PodWarnings;

import tools.jackson.databind.node.ObjectNode;

/** Deployments, ReplicaSets and ControllerRevisions. */
public final class WorkloadRules {
    private static final DefaultTable DEPLOYMENT =
            new DefaultTable(
                    """
                    replicas = 1
                    strategy+.type = "RollingUpdate"
                    revisionHistoryLimit = 10
                    progressDeadlineSeconds = 600
                    """);
    private static final DefaultTable ROLLING_UPDATE =
            new DefaultTable(
                    """
                    rollingUpdate+.maxUnavailable = "25%"
                    rollingUpdate+.maxSurge = "25%"
                    """);

    private WorkloadRules() {}

    public static KindRules deployment() {
        return new KindRulesBuilder()
                .emptyFields(object -> {
                    emptyTemplate(object);
                    Fields.child(Fields.child(object, "spec"), "strategy");
                    deploymentConditions(Fields.child(object, "status"));
                })
                .defaults(WorkloadRules::deploymentDefaults)
                .status(StatusMetadata.LABELS_KEPT)
                .generation("spec", "metadata.annotations")
                .check(WorkloadCheck::deployment)
                .checkUpdate(WorkloadCheck::selectorUpdate)
                .checkStatusUpdate(WorkloadCheck::deploymentStatus)
                .warnings(PodWarnings.ofNamedTemplate("spec.template"))
                .build();
    }

    private static void deploymentConditions(ObjectNode status) {
        for (var condition : Fields.objects(status, "conditions")) {
            Fields.nullIfAbsent(condition, "lastUpdateTime");
            Fields.nullIfAbsent(condition, "lastTransitionTime");
        }
    }

    private static void deploymentDefaults(ObjectNode object) {
        var spec = Fields.child(object, "spec");
        PodSpecDefaults.apply(Fields.at(spec, "template", "spec"));
        DEPLOYMENT.apply(spec);
        if (Fields.text(spec, "strategy", "type").equals("RollingUpdate")) {
            ROLLING_UPDATE.apply(spec.path("strategy"));
        }
    }

    public static KindRules replicaSet() {
        return new KindRulesBuilder()
                .emptyFields(object -> {
                    emptyTemplate(object);
                    Fields.putIfAbsent(Fields.child(object, "status"), "replicas", 0);
                })
                .defaults(WorkloadRules::replicaSetDefaults)
                .status(StatusMetadata.ALL_OPEN)
                .generation("spec")
                .check(WorkloadCheck::replicaSet)
                .checkUpdate(WorkloadCheck::selectorUpdate)
                .checkStatusUpdate(
                        (object, _, problems) -> WorkloadCheck.replicaSetStatus(object, problems))
                .warnings(PodWarnings.ofNamedTemplate("spec.template"))
                .build();
    }

    private static void replicaSetDefaults(ObjectNode object) {
        var spec = Fields.child(object, "spec");
        PodSpecDefaults.apply(Fields.at(spec, "template", "spec"));
        Fields.putIfAbsent(spec, "replicas", 1);
    }

    static void emptyTemplate(ObjectNode object) {
        var template = Fields.child(Fields.child(object, "spec"), "template");
        Fields.child(template, "metadata");
        Fields.child(template, "spec");
    }

    /** A condition has a time even if none was sent. */
    static void emptyConditions(ObjectNode status) {
        Fields.objects(status, "conditions")
                .forEach(condition -> Fields.nullIfAbsent(condition, "lastTransitionTime"));
    }

    public static KindRules controllerRevision() {
        return new KindRulesBuilder()
                .emptyFields(object -> Fields.putIfAbsent(object, "revision", 0))
                .check(WorkloadCheck::controllerRevision)
                .checkCreate(WorkloadCheck::controllerRevisionCreate)
                .checkUpdate(WorkloadCheck::controllerRevisionUpdate)
                .build();
    }
}
