package io.trireme.api.kinds.pod;

import io.trireme.api.kinds.DeprecatedNodeLabels;
import io.trireme.api.kinds.Fields;
import io.trireme.api.kinds.KindRules;
import io.trireme.api.kinds.KindRulesBuilder;
import io.trireme.api.kinds.ObjectMetaRules;
import io.trireme.api.kinds.Problems;
import io.trireme.api.kinds.Quantities;
import io.trireme.api.kinds.ResourcesCheck;
import io.trireme.api.kinds.Warnings;
import io.trireme.api.kinds.podspec.SchedulingCheck;
import io.trireme.api.names.Names;

import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;

/** RuntimeClasses. */
public final class RuntimeClassRules {
    private RuntimeClassRules() {}

    public static KindRules runtimeClass() {
        return new KindRulesBuilder()
                .shownFields("io.k8s.api.node.v1.RuntimeClass")
                .defaults(object ->
                        Quantities.canonicalize(Fields.at(object, "overhead", "podFixed")))
                .check(RuntimeClassRules::check)
                .checkUpdate((object, before, problems) ->
                        problems.immutable(
                                "handler", object.path("handler"), before.path("handler")))
                .updateMayCreate()
                .updateNeedsVersion()
                .warnings(RuntimeClassRules::warn)
                .unqualifiedFinalizers()
                .build();
    }

    private static void check(ObjectNode object, Problems problems) {
        String handler = Fields.text(object, "handler");
        problems.invalid("handler", handler, Names.dns1123Label(handler));
        ResourcesCheck.overhead(Fields.at(object, "overhead", "podFixed"), "overhead", problems);
        if (!Fields.has(object, "scheduling")) {
            return;
        }
        var scheduling = object.path("scheduling");
        ObjectMetaRules.checkLabels(
                scheduling.path("nodeSelector"), "scheduling.nodeSelector", problems);
        String field = "scheduling.tolerations";
        SchedulingCheck.tolerations(scheduling, field, problems);
        List<ObjectNode> seen = new ArrayList<>();
        var tolerations = Fields.objects(scheduling, "tolerations");
        for (int i = 0; i < tolerations.size(); i++) {
            if (seen.contains(tolerations.get(i))) {
                problems.duplicatePrinted(field + "[" + i + "]", tolerations.get(i).toString());
            }
            seen.add(tolerations.get(i));
        }
    }

    private static void warn(ObjectNode runtimeClass, Warnings warnings) {
        for (String label : Fields.at(runtimeClass, "scheduling", "nodeSelector").propertyNames()) {
            DeprecatedNodeLabels.findMessage(label)
                    .ifPresent(message -> warnings.add("scheduling.nodeSelector", message));
        }
    }
}
