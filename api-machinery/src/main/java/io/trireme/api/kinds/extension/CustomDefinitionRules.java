package io.trireme.api.kinds.extension;

import io.trireme.api.cel.CelCheck;
import io.trireme.api.custom.SchemaCheck.RuleCheck;
import io.trireme.api.custom.UnrecognizedFormats;
import io.trireme.api.kinds.Fields;
import io.trireme.api.kinds.KindRules;
import io.trireme.api.kinds.KindRulesBuilder;
import io.trireme.api.kinds.Warnings;
import io.trireme.api.text.GoText;

import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The kind CustomResourceDefinition. */
public final class CustomDefinitionRules {
    private static final int WEBHOOK_PORT = 443;

    private CustomDefinitionRules() {}

    public static KindRules rules() {
        return rules((schema, field) -> CelCheck.declared(schema.declaration(), field));
    }

    /**
     * @param ruleCheck says what is wrong with the rules in CEL of a schema
     */
    static KindRules rules(RuleCheck ruleCheck) {
        return new KindRulesBuilder()
                .emptyFields(CustomDefinitionForm::apply)
                .defaults(CustomDefinitionRules::defaults)
                .onCreate(CustomDefinitionRules::storeVersion)
                .onUpdate((object, _) -> storeVersion(object))
                .generation("spec")
                .status(KindRulesBuilder.StatusMetadata.ALL_OPEN)
                .checkCreate((object, problems) ->
                        new CustomDefinitionCheck(object, ruleCheck, problems).create())
                .checkUpdate((object, before, problems) ->
                        new CustomDefinitionCheck(object, ruleCheck, problems).update(before))
                .checkStatusUpdate((object, _, problems) ->
                        new CustomDefinitionCheck(object, ruleCheck, problems).status())
                .warnings(CustomDefinitionRules::warn)
                .unqualifiedFinalizers()
                .updateNeedsVersion()
                .build();
    }

    private static void defaults(ObjectNode object) {
        var spec = Fields.child(object, "spec");
        var names = Fields.child(spec, "names");
        String kind = Fields.text(names, "kind");
        if (!kind.isEmpty()) {
            Fields.putIfAbsent(names, "singular", kind.toLowerCase(Locale.ROOT));
            Fields.putIfAbsent(names, "listKind", kind + "List");
        }
        if (!Fields.has(spec, "conversion")) {
            spec.putObject("conversion").put("strategy", "None");
        }
        if (Fields.at(spec, "conversion", "webhook", "clientConfig", "service")
                instanceof ObjectNode service) {
            Fields.putIfAbsent(service, "port", WEBHOOK_PORT);
        }
    }

    /** Objects may be stored in the storage version from now on. */
    private static void storeVersion(ObjectNode object) {
        var status = Fields.child(object, "status");
        var stored = Fields.strings(status, "storedVersions");
        for (var version : Fields.objects(object, "spec", "versions")) {
            if (Fields.flag(version, "storage")) {
                String name = Fields.text(version, "name");
                if (!stored.contains(name)) {
                    var list = status.putArray("storedVersions");
                    stored.forEach(list::add);
                    list.add(name);
                }
                return;
            }
        }
    }

    /** An update is warned only of what it adds. */
    private static void warn(ObjectNode object, Optional<ObjectNode> before, Warnings warnings) {
        var known = new HashSet<>(before.map(CustomDefinitionRules::warnings).orElse(List.of()));
        warnings(object).stream().filter(text -> !known.contains(text)).forEach(warnings::add);
    }

    private static List<String> warnings(ObjectNode definition) {
        var texts = new ArrayList<String>();
        unrecognizedFormats(definition)
                .forEach(format -> texts.add("unrecognized format " + GoText.quoted(format)));
        var versions = Fields.objects(definition, "spec", "versions");
        for (int i = 0; i < versions.size(); i++) {
            for (String field :
                    CelCheck.unevaluated(
                            Fields.at(versions.get(i), "schema", "openAPIV3Schema"),
                            "spec.versions[" + i + "].schema.openAPIV3Schema")) {
                texts.add(
                        field
                                + ": the x-kubernetes-validations inside are not enforced, because this field or its elements have no type");
            }
        }
        return texts;
    }

    private static List<String> unrecognizedFormats(ObjectNode definition) {
        return Fields.objects(definition, "spec", "versions").stream()
                .flatMap(version ->
                        UnrecognizedFormats.in(Fields.at(version, "schema", "openAPIV3Schema"))
                                .stream())
                .distinct()
                .toList();
    }
}
