package io.trireme.apiserver.registry.admission;

import static io.trireme.apiserver.registry.admission.ActiveNamespaces.NAMESPACES;
import static io.trireme.apiserver.registry.admission.AdmissionRequest.Operation.CREATE;
import static io.trireme.apiserver.registry.admission.AdmissionRequest.Operation.DELETE;

import io.trireme.apiserver.registry.object.Failures;

import java.util.List;
import java.util.Set;

/**
 * Nothing is created in a namespace that is missing or being deleted, and the namespaces that the
 * cluster needs are not deleted.
 */
public final class NamespaceLifecycle implements Admission {
    private static final Set<String> IMMORTAL = Set.of("default", "kube-system", "kube-public");

    private final ActiveNamespaces namespaces;

    public NamespaceLifecycle(ActiveNamespaces namespaces) {
        this.namespaces = namespaces;
    }

    @Override
    public void admit(AdmissionRequest request) {
        if (request.resource().equals(NAMESPACES)) {
            if (request.operation() == DELETE && IMMORTAL.contains(request.name())) {
                throw Failures.forbidden(
                        NAMESPACES, request.name(), "this namespace may not be deleted", List.of());
            }
        } else if (!request.namespace().isEmpty() && request.operation() == CREATE) {
            namespaces.require(request.resource(), request.namespace(), request.shownName());
        }
    }
}
