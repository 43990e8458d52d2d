package io.trireme.apiserver.chain;

import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.AuditAnnotations;
import io.trireme.apiserver.rbac.Attributes;
import io.trireme.apiserver.rbac.Authorizer;

/** The step that rejects what no authorizer allows. */
final class Authorization {
    private static final String DECISION = "authorization.k8s.io/decision";
    private static final String REASON = "authorization.k8s.io/reason";

    private final Authorizer authorizer;

    Authorization(Authorizer authorizer) {
        this.authorizer = authorizer;
    }

    /**
     * @throws ApiStatusException 403 in Kubernetes' words, or 500 if an authorizer failed
     */
    void check(Attributes request) {
        var decision = authorizer.decide(request);
        if (!decision.allowed() && !decision.error().isEmpty()) {
            AuditAnnotations.add(REASON, "internal error");
            throw new ApiStatusException(ApiStatus.internal(decision.error()));
        }
        AuditAnnotations.add(DECISION, decision.allowed() ? "allow" : "forbid");
        AuditAnnotations.add(REASON, decision.reason());
        if (!decision.allowed()) {
            throw new ApiStatusException(request.forbidden(decision.reason()));
        }
    }
}
