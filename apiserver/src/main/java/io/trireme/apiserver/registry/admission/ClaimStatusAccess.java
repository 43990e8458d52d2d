package io.trireme.apiserver.registry.admission;

import io.trireme.api.kinds.Fields;
import io.trireme.api.status.FieldError;
import io.trireme.apiserver.User;
import io.trireme.apiserver.rbac.Attributes;
import io.trireme.apiserver.rbac.Authorizer;
import io.trireme.apiserver.registry.object.Failures;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The permissions for the parts of a ResourceClaim's status. A driver that reports on its devices
 * must not be able to allocate devices, or to report for another driver or node.
 */
final class ClaimStatusAccess implements Admission {
    private static final String GROUP = "resource.k8s.io";
    private static final String CLAIMS = "resourceclaims";
    private static final String NODE_NAME = "authentication.kubernetes.io/node-name";

    private final Authorizer authorizer;

    ClaimStatusAccess(Authorizer authorizer) {
        this.authorizer = authorizer;
    }

    @Override
    public void admit(AdmissionRequest request) {
        if (!request.about(GROUP, CLAIMS) || !request.subresource().equals("status")) {
            return;
        }
        JsonNode status = request.object().orElseThrow().path("status");
        JsonNode before = request.before().orElseThrow().path("status");
        String verb = request.options().isPatch() ? "patch" : "update";
        var errors = new ArrayList<FieldError>();
        if (!status.path("allocation").equals(before.path("allocation"))
                || !Fields.objects(status, "reservedFor")
                        .equals(Fields.objects(before, "reservedFor"))) {
            var binding =
                    new Attributes(
                            request.user(), verb, true, "", GROUP, CLAIMS, "binding", "", "");
            findDenial(binding, List.of(verb))
                    .ifPresent(denial ->
                            errors.add(
                                    FieldError.forbidden(
                                            "status.allocation",
                                            "changing status.allocation or status.reservedFor "
                                                    + denial)));
        }
        // A deallocation drops the reports of all drivers.
        if (Fields.has(status, "allocation")) {
            List<String> verbs =
                    isOnAllocatedNode(request.user(), status)
                            ? List.of("associated-node:" + verb, "arbitrary-node:" + verb)
                            : List.of("arbitrary-node:" + verb);
            for (String name : changedDrivers(status, before)) {
                var driver =
                        new Attributes(
                                request.user(),
                                verbs.getFirst(),
                                true,
                                request.namespace(),
                                GROUP,
                                CLAIMS,
                                "driver",
                                name,
                                "");
                findDenial(driver, verbs)
                        .ifPresent(denial ->
                                errors.add(
                                        FieldError.forbidden(
                                                "status.devices",
                                                "changing status.devices " + denial)));
            }
        }
        if (!errors.isEmpty()) {
            throw Failures.invalid(GROUP, request.kind(), request.name(), errors);
        }
    }

    /** Any one of the verbs is enough. */
    private Optional<String> findDenial(Attributes access, List<String> verbs) {
        if (verbs.stream().anyMatch(verb -> authorizer.decide(access.withVerb(verb)).allowed())) {
            return Optional.empty();
        }
        String name = access.name().isEmpty() ? "" : " \"" + access.name() + '"';
        return Optional.of(
                "requires resource=\"%1$s\", verb=\"%2$s\" permission: %3$s is forbidden: User \"%4$s\" cannot %2$s resource \"%1$s\""
                        .formatted(
                                access.qualifiedResource(),
                                access.verb(),
                                CLAIMS + "." + GROUP + name,
                                access.user().name()));
    }

    private static List<String> changedDrivers(JsonNode status, JsonNode before) {
        var now = new HashSet<>(Fields.objects(status, "devices"));
        var old = new HashSet<>(Fields.objects(before, "devices"));
        return Stream.concat(now.stream(), old.stream())
                .filter(device -> !now.contains(device) || !old.contains(device))
                .map(device -> Fields.text(device, "driver"))
                .distinct()
                .sorted()
                .toList();
    }

    /** Whether the user is a service account whose token is bound to the allocation's only node. */
    private static boolean isOnAllocatedNode(User user, JsonNode status) {
        List<String> nodes = user.extra().getOrDefault(NODE_NAME, List.of());
        if (!user.name().startsWith("system:serviceaccount:") || nodes.size() != 1) {
            return false;
        }
        ArrayNode terms = JsonNodeFactory.instance.arrayNode();
        terms.addObject()
                .putArray("matchFields")
                .addObject()
                .put("key", "metadata.name")
                .put("operator", "In")
                .putArray("values")
                .add(nodes.getFirst());
        return terms.equals(Fields.at(status, "allocation", "nodeSelector", "nodeSelectorTerms"));
    }
}
