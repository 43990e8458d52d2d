package io.trireme.apiserver.registry.policies;

import io.trireme.api.apply.ServerSideApply;
import io.trireme.api.cel.AdmissionValues;
import io.trireme.api.cel.PolicyMutations;
import io.trireme.api.cel.PolicyMutations.Change;
import io.trireme.api.patch.JsonPatch;
import io.trireme.api.patch.JsonPatch.Outcome;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.registry.admission.AdmissionRequest;
import io.trireme.apiserver.registry.admission.Reinvocation;
import io.trireme.apiserver.registry.admission.Reviewer;
import io.trireme.apiserver.registry.admission.SeenWrite;
import io.trireme.apiserver.registry.admission.Surroundings;

import java.util.List;
import java.util.Optional;

/** Lets the MutatingAdmissionPolicies that bindings put in force change objects (KEP-3962). */
public final class MutatingPolicies implements Reviewer, AutoCloseable {
    private final Surroundings around;
    private final BoundPolicies<PolicyMutations> policies;

    public MutatingPolicies(Surroundings around, ParamKinds kinds) {
        this.around = around;
        policies =
                new BoundPolicies<>(
                        around,
                        kinds,
                        "mutatingadmissionpolicies",
                        "mutatingadmissionpolicybindings",
                        PolicyMutations::of);
    }

    @Override
    public void change(AdmissionRequest request, Reinvocation reinvocation) {
        if (request.object().isPresent()) {
            policies.apply(request, new Changes(request, reinvocation));
        }
    }

    private final class Changes implements BoundPolicies.Use<PolicyMutations> {
        private final AdmissionRequest request;
        private final Reinvocation reinvocation;

        Changes(AdmissionRequest request, Reinvocation reinvocation) {
            this.request = request;
            this.reinvocation = reinvocation;
        }

        /** Unlike a webhook, a policy is reinvoked after its own change too, as in Kubernetes. */
        @Override
        public boolean wants(Invocation<PolicyMutations> invocation) {
            return reinvocation.round() == 0
                    || (invocation.policy().again() && reinvocation.wasInvoked(invocation.key()));
        }

        @Override
        public void apply(
                Invocation<PolicyMutations> invocation, SeenWrite write, AdmissionValues values) {
            var policy = invocation.policy();
            for (int i = 0; i < policy.program().size(); i++) {
                // Each mutation sees the result of the previous one.
                var seen = i == 0 ? write : SeenWrite.of(request, write.matched(), around);
                var change = policy.program().change(i, values.withObject(seen.object()));
                try {
                    if (make(change, seen)) {
                        reinvocation.recordChange();
                    }
                } catch (ApiStatusException e) {
                    if (!policy.mayFail()) {
                        throw denial(
                                policy, Optional.of(invocation.binding()), e.status().message());
                    }
                }
            }
            reinvocation.recordInvocation(invocation.key());
        }

        private static boolean make(Change change, SeenWrite seen) {
            var object = seen.object().orElseThrow();
            return switch (change) {
                case Change.Apply(var config) ->
                        seen.replace(ServerSideApply.merge(object, config, seen.schema()));
                case Change.Patch(var operations) ->
                        switch (JsonPatch.attempt(operations, object)) {
                            case Outcome.Patched(var patched) -> seen.replace(patched);
                            // A test is a condition, not a demand: the patch is left out.
                            case Outcome.TestFailed _ -> false;
                            case Outcome.Inapplicable(var why) ->
                                    throw new ApiStatusException(
                                            ApiStatus.badRequest("JSON Patch: " + why));
                        };
                case Change.Failed(var why) ->
                        throw new ApiStatusException(ApiStatus.badRequest(why));
            };
        }

        @Override
        public void conditionsFailed(Invocation<PolicyMutations> invocation, String why) {
            throw denial(invocation.policy(), Optional.of(invocation.binding()), why);
        }

        @Override
        public void misconfigured(
                Policy<PolicyMutations> policy, Optional<Binding> binding, String why) {
            throw denial(policy, binding, why);
        }

        private ApiStatusException denial(
                Policy<PolicyMutations> policy, Optional<Binding> binding, String why) {
            String subject =
                    binding.map(one ->
                                    "'%s' with binding '%s'".formatted(policy.name(), one.name()))
                            .orElse('"' + policy.name() + '"');
            String message = "policy " + subject + " denied request: " + why;
            var resource = request.resource();
            return new ApiStatusException(
                    new ApiStatus(
                            403,
                            "Invalid",
                            message,
                            Optional.of(
                                    new ApiStatus.Details(
                                            request.name(),
                                            resource.group(),
                                            resource.resource(),
                                            "",
                                            List.of(new ApiStatus.Cause("", message, "")),
                                            0))));
        }
    }

    @Override
    public void close() {
        policies.close();
    }
}
