package io.trireme.apiserver.registry;

import io.trireme.apiserver.registry.admission.Reviewer;
import io.trireme.apiserver.registry.admission.Surroundings;
import io.trireme.apiserver.registry.object.Clock;
import io.trireme.apiserver.registry.object.ServedResources;
import io.trireme.apiserver.registry.policies.MutatingPolicies;
import io.trireme.apiserver.registry.policies.ValidatingPolicies;
import io.trireme.apiserver.registry.webhooks.AdmissionWebhooks;
import io.trireme.apiserver.upstream.WebhookCalls;

import java.util.List;

/** All whom users of the cluster may have registered to be asked about writes. */
record DynamicAdmission(
        MutatingPolicies mutating, ValidatingPolicies validating, AdmissionWebhooks webhooks)
        implements AutoCloseable {
    static DynamicAdmission open(
            Surroundings around, ServedResources served, WebhookCalls calls, Clock clock) {
        var params = new ServedParams(served);
        return new DynamicAdmission(
                new MutatingPolicies(around, params),
                new ValidatingPolicies(around, params),
                new AdmissionWebhooks(around, calls, clock::uid));
    }

    /** In Kubernetes' order. */
    List<Reviewer> all() {
        return List.of(mutating, validating, webhooks);
    }

    @Override
    public void close() {
        mutating.close();
        validating.close();
        webhooks.close();
    }
}
