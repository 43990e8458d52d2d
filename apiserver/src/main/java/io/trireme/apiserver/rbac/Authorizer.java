package io.trireme.apiserver.rbac;

import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.User;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The chain of authorizers. The group {@code system:masters} and the health checks are always
 * allowed. Otherwise the first link that allows or denies decides.
 */
public final class Authorizer {
    /** Paths that anyone may access, as with Kubernetes' --authorization-always-allow-paths. */
    private static final Set<String> ALWAYS_ALLOWED = Set.of("/healthz", "/livez", "/readyz");

    private final Supplier<RbacPolicy> policy;
    private final BooleanSupplier loaded;
    private volatile List<Link> links;

    /** One authorizer of the chain. Any thread may call it. */
    @FunctionalInterface
    public interface Link {
        Decision decide(Attributes request);

        /** Present if this link may grant the user rights that it cannot list. */
        default Optional<String> reasonRulesIncomplete(User user) {
            return Optional.empty();
        }
    }

    /**
     * A chain of RBAC alone.
     *
     * @param loaded whether the stored roles are known; until then a caller gets 503 instead of
     *     403, which a client would not retry
     */
    public Authorizer(RbacIndex index, BooleanSupplier loaded) {
        this(index::policy, loaded);
    }

    private Authorizer(Supplier<RbacPolicy> policy, BooleanSupplier loaded) {
        this.policy = policy;
        this.loaded = loaded;
        this.links = List.of(rbac());
    }

    /** Creates an authorizer for a fixed snapshot of the policy. */
    public static Authorizer of(RbacPolicy policy) {
        return new Authorizer(() -> policy, () -> true);
    }

    /**
     * Replaces the chain. A decision in progress ends with the old one.
     *
     * @param chain takes the RBAC link and returns all links in order
     */
    public void useChain(Function<Link, List<Link>> chain) {
        links = List.copyOf(chain.apply(rbac()));
    }

    /** Whether the watch caches have been filled. */
    public boolean isLoaded() {
        return loaded.getAsBoolean();
    }

    /** A number that grows once decisions reflect a change of the stored roles or bindings. */
    public long policyVersion() {
        return loaded.getAsBoolean() ? policy.get().version() : 0;
    }

    private Link rbac() {
        return request -> policy.get().decide(request);
    }

    /**
     * @throws ApiStatusException 503 while the stored roles are not known
     */
    public Decision decide(Attributes request) {
        if (request.user().in(User.MASTERS)) {
            return Decision.ALLOW;
        }
        if (!request.resourceRequest() && ALWAYS_ALLOWED.contains(request.path())) {
            // A probe never waits for a webhook. RBAC only supplies the reason.
            var byRole = loaded.getAsBoolean() ? policy.get().decide(request) : Decision.ALLOW;
            return byRole.allowed() ? byRole : Decision.ALLOW;
        }
        if (!loaded.getAsBoolean()) {
            throw new ApiStatusException(
                    ApiStatus.unavailable("the server has not loaded its roles yet", 1));
        }
        return askLinks(request);
    }

    private Decision askLinks(Attributes request) {
        var reasons = new ArrayList<String>();
        var errors = new ArrayList<String>();
        for (var link : links) {
            var decision = link.decide(request);
            if (decision.allowed() || decision.denied()) {
                return decision;
            }
            if (!decision.reason().isEmpty()) {
                reasons.add(decision.reason());
            }
            if (!decision.error().isEmpty()) {
                errors.add(decision.error());
            }
        }
        return new Decision(false, false, String.join("\n", reasons), RbacPolicy.joined(errors));
    }

    /** Every RBAC rule that applies to a user in a namespace, and any missing roles. */
    public RbacPolicy.Rules rulesFor(User user, String namespace) {
        return policy.get().rulesFor(user, namespace);
    }

    /** Present if the user may have rights beyond {@link #rulesFor}. */
    public Optional<String> reasonRulesIncomplete(User user) {
        var reasons =
                links.stream().flatMap(link -> link.reasonRulesIncomplete(user).stream()).toList();
        return reasons.isEmpty() ? Optional.empty() : Optional.of(RbacPolicy.joined(reasons));
    }

    RbacPolicy policy() {
        return policy.get();
    }
}
