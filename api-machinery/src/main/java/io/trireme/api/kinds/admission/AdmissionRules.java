package io.trireme.api.kinds.admission;

import io.trireme.api.kinds.DefaultTable;
import io.trireme.api.kinds.Fields;
import io.trireme.api.kinds.KindRules;
import io.trireme.api.kinds.KindRulesBuilder;
import io.trireme.api.kinds.Warnings;

import tools.jackson.databind.node.ObjectNode;

/**
 * The kinds of admissionregistration.k8s.io: webhooks that are asked about writes, and policies
 * that decide on them. Expressions are compiled when they are written, as Kubernetes does.
 */
public final class AdmissionRules {
    private static final String GROUP = "io.k8s.api.admissionregistration.v1.";
    private static final String WEBHOOK_DEFAULTS =
            """
            webhooks[].failurePolicy = "Fail"
            webhooks[].matchPolicy = "Equivalent"
            webhooks[].namespaceSelector = {}
            webhooks[].objectSelector = {}
            webhooks[].timeoutSeconds = 10
            webhooks[].clientConfig.service.port = 443
            webhooks[].rules[].scope = "*"
            """;
    private static final DefaultTable VALIDATING = new DefaultTable(WEBHOOK_DEFAULTS);
    private static final DefaultTable MUTATING =
            new DefaultTable(WEBHOOK_DEFAULTS + "webhooks[].reinvocationPolicy = \"Never\"\n");
    private static final DefaultTable POLICY =
            new DefaultTable(
                    """
                    spec.failurePolicy = "Fail"
                    spec.matchConstraints.matchPolicy = "Equivalent"
                    spec.matchConstraints.namespaceSelector = {}
                    spec.matchConstraints.objectSelector = {}
                    spec.matchConstraints.resourceRules[].scope = "*"
                    spec.matchConstraints.excludeResourceRules[].scope = "*"
                    """);
    private static final DefaultTable BINDING =
            new DefaultTable(
                    """
                    spec.matchResources.matchPolicy = "Equivalent"
                    spec.matchResources.namespaceSelector = {}
                    spec.matchResources.objectSelector = {}
                    spec.matchResources.resourceRules[].scope = "*"
                    spec.matchResources.excludeResourceRules[].scope = "*"
                    """);

    private AdmissionRules() {}

    public static KindRules validatingWebhooks() {
        return webhooks("ValidatingWebhookConfiguration", VALIDATING);
    }

    public static KindRules mutatingWebhooks() {
        return webhooks("MutatingWebhookConfiguration", MUTATING);
    }

    private static KindRules webhooks(String kind, DefaultTable defaults) {
        return new KindRulesBuilder()
                .shownFields(GROUP + kind)
                .defaults(defaults::apply)
                .generation("webhooks")
                .checkCreate(WebhookCheck::create)
                .checkUpdate(WebhookCheck::update)
                .warnings(AdmissionRules::warn)
                .unqualifiedFinalizers()
                .updateNeedsVersion()
                .build();
    }

    public static KindRules validatingPolicy() {
        return new KindRulesBuilder()
                .shownFields(GROUP + "ValidatingAdmissionPolicy")
                .defaults(POLICY::apply)
                .status(KindRulesBuilder.StatusMetadata.ALL_KEPT)
                .generation("spec")
                .checkCreate(ValidatingPolicyCheck::create)
                .checkUpdate(ValidatingPolicyCheck::update)
                .checkStatusUpdate(ValidatingPolicyCheck::status)
                .warnings(AdmissionRules::warn)
                .unqualifiedFinalizers()
                .updateNeedsVersion()
                .build();
    }

    public static KindRules mutatingPolicy() {
        return new KindRulesBuilder()
                .shownFields(GROUP + "MutatingAdmissionPolicy")
                .defaults(POLICY::apply)
                .generation("spec")
                .checkCreate(MutatingPolicyCheck::create)
                .checkUpdate(MutatingPolicyCheck::update)
                .warnings(AdmissionRules::warn)
                .unqualifiedFinalizers()
                .updateNeedsVersion()
                .build();
    }

    public static KindRules validatingBinding() {
        return binding("ValidatingAdmissionPolicyBinding")
                .check(PolicyBindingCheck::validating)
                .build();
    }

    public static KindRules mutatingBinding() {
        return binding("MutatingAdmissionPolicyBinding")
                .check(PolicyBindingCheck::mutating)
                .build();
    }

    private static KindRulesBuilder binding(String kind) {
        return new KindRulesBuilder()
                .shownFields(GROUP + kind)
                .defaults(BINDING::apply)
                .generation("spec")
                .warnings(AdmissionRules::warn)
                .unqualifiedFinalizers()
                .updateNeedsVersion();
    }

    private static void warn(ObjectNode object, Warnings warnings) {
        if (Fields.text(object, "metadata", "name").endsWith(".static.k8s.io")) {
            warnings.add(
                    "metadata.name",
                    "names ending with \".static.k8s.io\" are reserved for static manifest-based"
                            + " configurations and cannot be managed via the API");
        }
    }
}
