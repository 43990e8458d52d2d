package io.trireme.apiserver.registry.admission;

import io.trireme.api.GroupResource;
import io.trireme.api.GroupVersion;
import io.trireme.api.kinds.Fields;
import io.trireme.api.resource.ResourceDefinition;
import io.trireme.api.status.ApiStatusException;
import io.trireme.api.status.FieldError;
import io.trireme.apiserver.ResourceCatalog;
import io.trireme.apiserver.User;
import io.trireme.apiserver.rbac.Attributes;
import io.trireme.apiserver.rbac.Authorizer;
import io.trireme.apiserver.registry.object.Failures;

import tools.jackson.databind.JsonNode;

import java.util.List;
import java.util.stream.Collectors;

/**
 * The check that the author of an admission policy or binding may read its parameters. A policy can
 * copy them into messages and objects, so it would otherwise reveal any Secret.
 */
final class PolicyParamAccess implements Admission {
    private static final String GROUP = "admissionregistration.k8s.io";
    private static final String ANY = "*";

    private final Authorizer authorizer;
    private final ResourceCatalog catalog;
    private final LiveReader live;

    PolicyParamAccess(Authorizer authorizer, ResourceCatalog catalog, LiveReader live) {
        this.authorizer = authorizer;
        this.catalog = catalog;
        this.live = live;
    }

    @Override
    public void admit(AdmissionRequest request) {
        if (!request.resource().group().equals(GROUP)
                || request.object().isEmpty()
                || !request.subresource().isEmpty()) {
            return;
        }
        switch (request.kind()) {
            case "ValidatingAdmissionPolicy", "MutatingAdmissionPolicy" -> checkPolicy(request);
            case "ValidatingAdmissionPolicyBinding" ->
                    checkBinding(request, "validatingadmissionpolicies");
            case "MutatingAdmissionPolicyBinding" ->
                    checkBinding(request, "mutatingadmissionpolicies");
            default -> {}
        }
    }

    private void checkPolicy(AdmissionRequest request) {
        var kind = Fields.at(request.object().orElseThrow(), "spec", "paramKind");
        if (kind.isObject()
                && changes(request, "paramKind")
                && !allows(request.user(), "get", resolve(kind), ANY, ANY)) {
            throw invalid(
                    request,
                    "spec.paramKind",
                    "user %s must have \"get\" permission on all objects of the referenced paramKind (kind=%s, apiVersion=%s)"
                            .formatted(
                                    printed(request.user()),
                                    Fields.text(kind, "kind"),
                                    Fields.text(kind, "apiVersion")));
        }
    }

    private void checkBinding(AdmissionRequest request, String policies) {
        var spec = request.object().orElseThrow().path("spec");
        var reference = spec.path("paramRef");
        if (!reference.isObject()
                || !(changes(request, "paramRef") || changes(request, "policyName"))) {
            return;
        }
        String policyName = Fields.text(spec, "policyName");
        var policy = live.read(new GroupResource(GROUP, policies), "", policyName);
        var kind =
                policy.map(one -> Fields.at(one, "spec", "paramKind")).filter(JsonNode::isObject);
        var resource = kind.map(this::resolve).orElse(new GroupResource(ANY, ANY));
        String name = Fields.text(reference, "name");
        String verb = name.isEmpty() ? "list" : "get";
        if (allows(request.user(), verb, resource, Fields.text(reference, "namespace"), name)) {
            return;
        }
        String lacks =
                "user %s does not have \"%s\" permission ".formatted(printed(request.user()), verb);
        String undetermined =
                " to determine minimum required permissions and "
                        + lacks
                        + "for all groups, versions and resources";
        String message;
        if (policy.isEmpty()) {
            message = "unable to get policy " + policyName + undetermined;
        } else if (kind.isPresent() && resource.resource().equals(ANY)) {
            message =
                    "unable to resolve paramKind &{%s %s}"
                                    .formatted(
                                            Fields.text(kind.get(), "apiVersion"),
                                            Fields.text(kind.get(), "kind"))
                            + undetermined;
        } else {
            message = lacks + "on the object referenced by paramRef";
        }
        throw invalid(request, "spec.paramRef", message);
    }

    private static boolean changes(AdmissionRequest request, String field) {
        var value = Fields.at(request.object().orElseThrow(), "spec", field);
        return request.before()
                .filter(old -> Fields.same(Fields.at(old, "spec", field), value))
                .isEmpty();
    }

    /** A kind that is not served yet could become any resource of its group. */
    private GroupResource resolve(JsonNode paramKind) {
        var kind =
                GroupVersion.parse(Fields.text(paramKind, "apiVersion"))
                        .kind(Fields.text(paramKind, "kind"));
        return catalog.definitions().stream()
                .filter(definition -> definition.kind().equals(kind))
                .findFirst()
                .map(ResourceDefinition::groupResource)
                .orElse(new GroupResource(kind.group(), ANY));
    }

    private boolean allows(
            User user, String verb, GroupResource resource, String namespace, String name) {
        return authorizer
                .decide(
                        new Attributes(
                                user,
                                verb,
                                true,
                                namespace,
                                resource.group(),
                                resource.resource(),
                                "",
                                name,
                                ""))
                .allowed();
    }

    /** A user as Go prints the struct. */
    private static String printed(User user) {
        String extra =
                user.extra().entrySet().stream()
                        .map(one -> one.getKey() + ":[" + String.join(" ", one.getValue()) + "]")
                        .collect(Collectors.joining(" "));
        return "&{%s %s [%s] map[%s]}"
                .formatted(user.name(), user.uid(), String.join(" ", user.groups()), extra);
    }

    private static ApiStatusException invalid(
            AdmissionRequest request, String field, String message) {
        return Failures.invalid(
                GROUP,
                request.kind(),
                request.name(),
                List.of(FieldError.forbidden(field, message)));
    }
}
