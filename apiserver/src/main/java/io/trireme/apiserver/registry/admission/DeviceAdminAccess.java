package io.trireme.apiserver.registry.admission;

import io.trireme.api.GroupResource;
import io.trireme.api.kinds.Fields;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.api.status.FieldError;

import tools.jackson.databind.JsonNode;

import java.util.List;
import java.util.Optional;

/**
 * Allows {@code adminAccess} in device claims only in namespaces that are labelled for it, because
 * it gives access to devices that other pods use (KEP-5018).
 */
final class DeviceAdminAccess implements Admission {
    private static final String GROUP = "resource.k8s.io";
    private static final String LABEL = "resource.kubernetes.io/admin-access";
    private static final GroupResource NAMESPACES = new GroupResource("", "namespaces");

    private final LiveReader live;

    DeviceAdminAccess(LiveReader live) {
        this.live = live;
    }

    @Override
    public void admit(AdmissionRequest request) {
        if (!request.resource().group().equals(GROUP) || request.object().isEmpty()) {
            return;
        }
        Optional<String> field = findNewAccess(request, request.object().get());
        if (field.isPresent() && !isLabelled(request.namespace())) {
            String detail =
                    "admin access to devices requires the `"
                            + LABEL
                            + ": true` label on the containing namespace";
            throw new ApiStatusException(
                    ApiStatus.invalid(
                            GROUP,
                            request.kind(),
                            request.name(),
                            List.of(FieldError.forbidden(field.get(), detail))));
        }
    }

    private static Optional<String> findNewAccess(AdmissionRequest request, JsonNode object) {
        if (request.creates(GROUP, "resourceclaims")) {
            return findRequested(object.path("spec"));
        }
        if (request.creates(GROUP, "resourceclaimtemplates")) {
            return findRequested(Fields.at(object, "spec", "spec"));
        }
        boolean allocates =
                request.subresource().equals("status")
                        && request.before().flatMap(DeviceAdminAccess::findAllocated).isEmpty();
        return allocates ? findAllocated(object) : Optional.empty();
    }

    private static Optional<String> findRequested(JsonNode spec) {
        return findFlagged(
                Fields.at(spec, "devices", "requests"),
                "spec.devices.requests",
                "exactly",
                "adminAccess");
    }

    private static Optional<String> findAllocated(JsonNode claim) {
        return findFlagged(
                Fields.at(claim, "status", "allocation", "devices", "results"),
                "status.allocation.devices.results",
                "adminAccess");
    }

    private static Optional<String> findFlagged(JsonNode list, String field, String... flag) {
        for (int i = 0; i < list.size(); i++) {
            if (Fields.flag(list.get(i), flag)) {
                return Optional.of(field + "[" + i + "].adminAccess");
            }
        }
        return Optional.empty();
    }

    private boolean isLabelled(String namespace) {
        return live.read(NAMESPACES, "", namespace)
                .filter(found -> Fields.text(found, "metadata", "labels", LABEL).equals("true"))
                .isPresent();
    }
}
