package io.trireme.apiserver.registry.admission;

import io.trireme.api.kinds.Fields;
import io.trireme.apiserver.User;

import java.util.Map;

/**
 * The Lease writes that keep the controller manager and the scheduler in office. They skip users'
 * webhooks and admission policies: a leader that cannot renew stops, and then nothing restarts the
 * pods of a failed webhook.
 *
 * <p>User, namespace and name must all match, so the exemption reaches two objects, each for one
 * identity. Authorization, validation and built-in admission still apply.
 */
final class LeaderLeases {
    private static final Map<String, String> LEASE_BY_USER =
            Map.of(
                    User.CONTROLLER_MANAGER_NAME, "kube-controller-manager",
                    User.SCHEDULER_NAME, "kube-scheduler");

    private LeaderLeases() {}

    /** Whether a leader creates or updates its own Lease. A delete has no object. */
    static boolean isOwnWrite(AdmissionRequest request) {
        return request.about("coordination.k8s.io", "leases")
                && request.namespace().equals("kube-system")
                && request.object()
                        .map(lease -> Fields.text(lease, "metadata", "name"))
                        .filter(name -> name.equals(LEASE_BY_USER.get(request.user().name())))
                        .isPresent();
    }
}
