package io.trireme.apiserver.registry.policies;

import io.trireme.api.GroupResource;
import io.trireme.api.cel.AdmissionValues;
import io.trireme.api.kinds.Fields;
import io.trireme.api.resource.ResourceDefinition;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.Derived;
import io.trireme.apiserver.registry.admission.AdmissionRequest;
import io.trireme.apiserver.registry.admission.SeenWrite;
import io.trireme.apiserver.registry.admission.Surroundings;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** The policies of one sort that bindings put in force, and the writes that they are about. */
final class BoundPolicies<P> implements AutoCloseable {
    private static final String GROUP = "admissionregistration.k8s.io";

    /** Policies never see themselves, so a broken one can always be removed. */
    private static final Set<String> EXEMPT =
            Set.of(
                    "mutatingadmissionpolicies",
                    "mutatingadmissionpolicybindings",
                    "validatingadmissionpolicies",
                    "validatingadmissionpolicybindings");

    private final Surroundings around;
    private final ParamKinds kinds;
    private final GroupResource policies;
    private final GroupResource bindings;
    private final Function<JsonNode, P> compiler;
    private final Derived<List<InForce<P>>> inForce;

    /**
     * By the version of the object, since compiling takes milliseconds; only {@link #read} uses it.
     */
    private Map<String, Policy<P>> compiled = Map.of();

    private record InForce<P>(Policy<P> policy, List<Binding> bindings) {}

    /**
     * The handling of a request that a policy matches. Failures arrive only under failurePolicy
     * Fail.
     */
    interface Use<P> {
        /** Whether an invocation takes place at all. */
        default boolean wants(Invocation<P> invocation) {
            return true;
        }

        void apply(Invocation<P> invocation, SeenWrite write, AdmissionValues values);

        void conditionsFailed(Invocation<P> invocation, String why);

        /**
         * @param binding empty if the policy itself is at fault
         */
        void misconfigured(Policy<P> policy, Optional<Binding> binding, String why);
    }

    BoundPolicies(
            Surroundings around,
            ParamKinds kinds,
            String policies,
            String bindings,
            Function<JsonNode, P> compiler) {
        this.around = around;
        this.kinds = kinds;
        this.policies = new GroupResource(GROUP, policies);
        this.bindings = new GroupResource(GROUP, bindings);
        this.compiler = compiler;
        inForce = Derived.from(around.cached(), List.of(this.policies, this.bindings), this::read);
    }

    private List<InForce<P>> read() {
        var all = around.cached().stream(bindings, "").map(Binding::of).toList();
        var next = new HashMap<String, Policy<P>>();
        var found = new ArrayList<InForce<P>>();
        for (var object : around.cached().list(policies, "")) {
            String name = Fields.text(object, "metadata", "name");
            var own = all.stream().filter(one -> one.policy().equals(name)).toList();
            if (!own.isEmpty()) {
                String version = Fields.text(object, "metadata", "resourceVersion");
                var known = compiled.get(version);
                var policy = known == null ? Policy.of(object, compiler) : known;
                next.put(version, policy);
                found.add(new InForce<>(policy, own));
            }
        }
        compiled = next;
        return List.copyOf(found);
    }

    /** Invokes each matching policy through each matching binding, with each of its parameters. */
    void apply(AdmissionRequest request, Use<P> use) {
        if (request.resource().group().equals(GROUP)
                && EXEMPT.contains(request.resource().resource())) {
            return;
        }
        for (var one : inForce.present()) {
            one.policy()
                    .constraints()
                    .match(request, around)
                    .ifPresent(matched -> apply(one, request, matched, use));
        }
    }

    private void apply(
            InForce<P> bound, AdmissionRequest request, ResourceDefinition matched, Use<P> use) {
        var policy = bound.policy();
        var kind = policy.paramKind().flatMap(kinds::find);
        if (policy.paramKind().isPresent() && kind.isEmpty()) {
            var named = policy.paramKind().get();
            misconfigured(
                    policy,
                    Optional.empty(),
                    "policy: failed to find resource referenced by paramKind: '%s, Kind=%s'"
                            .formatted(named.group() + "/" + named.version(), named.kind()),
                    use);
            return;
        }
        for (var binding : bound.bindings()) {
            if (binding.constraints().match(request, around).isEmpty()) {
                continue;
            }
            try {
                for (var param : params(kind, binding, request)) {
                    var invocation = new Invocation<>(policy, binding, param);
                    if (use.wants(invocation)) {
                        invoke(invocation, convert(request, matched), use);
                    }
                }
            } catch (Binding.ConfigurationException e) {
                misconfigured(policy, Optional.of(binding), "binding: " + e.getMessage(), use);
            }
        }
    }

    private SeenWrite convert(AdmissionRequest request, ResourceDefinition matched)
            throws Binding.ConfigurationException {
        try {
            return SeenWrite.of(request, matched, around);
        } catch (ApiStatusException e) {
            throw new Binding.ConfigurationException(
                    "failed to convert object version: " + e.status().message());
        }
    }

    private void invoke(Invocation<P> invocation, SeenWrite write, Use<P> use) {
        var values = around.values(write).withParams(invocation.param());
        var match = invocation.policy().conditions().match(values);
        if (match.errors().isEmpty()) {
            if (match.holds()) {
                use.apply(invocation, write, values);
            }
        } else if (!invocation.policy().mayFail()) {
            use.conditionsFailed(invocation, String.join(", ", match.errors()));
        }
    }

    private static <P> void misconfigured(
            Policy<P> policy, Optional<Binding> binding, String why, Use<P> use) {
        if (!policy.mayFail()) {
            use.misconfigured(policy, binding, "failed to configure " + why);
        }
    }

    private static List<Optional<ObjectNode>> params(
            Optional<ParamKinds.ParamKind> kind, Binding binding, AdmissionRequest request)
            throws Binding.ConfigurationException {
        return kind.isEmpty() || !binding.paramRef().isObject()
                ? List.of(Optional.empty())
                : binding.params(kind.get(), request).stream().map(Optional::of).toList();
    }

    @Override
    public void close() {
        inForce.close();
    }
}
