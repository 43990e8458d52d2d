package io.trireme.apiserver.registry.write;

import io.trireme.api.GroupVersion;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.rbac.Attributes;
import io.trireme.apiserver.rbac.Authorizer;
import io.trireme.apiserver.rbac.Escalation;
import io.trireme.apiserver.rbac.RbacPolicy;
import io.trireme.apiserver.registry.object.ServedResources;
import io.trireme.apiserver.registry.object.StoredObject;
import io.trireme.apiserver.registry.read.Listing;

import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Optional;

/** What a user must be allowed beside the verb of the request, seen once the object is known. */
public final class WriteGuard {
    private static final GroupVersion RBAC = new GroupVersion("rbac.authorization.k8s.io", "v1");

    private final Authorizer authorizer;
    private final Escalation escalation;
    private final Listing listing;
    private final ServedResources served;

    public WriteGuard(Authorizer authorizer, Listing listing, ServedResources served) {
        this.authorizer = authorizer;
        this.escalation = new Escalation(authorizer);
        this.listing = listing;
        this.served = served;
    }

    /** An update or apply that creates needs the right to create, too. */
    public void requireCreate(WriteContext context) {
        var resource = context.resource().name();
        var create =
                new Attributes(
                        context.user(),
                        "create",
                        true,
                        context.namespace(),
                        resource.group(),
                        resource.resource(),
                        context.subresource(),
                        context.name(),
                        "");
        var decision = authorizer.decide(create);
        if (!decision.allowed()) {
            throw new ApiStatusException(create.forbidden(decision.reason()));
        }
    }

    /**
     * Nobody gives by a role or a binding what he does not have.
     *
     * @param before in the served form; empty for a create
     * @throws io.trireme.api.status.ApiStatusException the write would give more than its user has
     */
    void check(WriteContext context, ObjectNode object, Optional<ObjectNode> before)
            throws InterruptedException {
        var resource = context.resource().name();
        if (!Escalation.guards(resource, context.user())) {
            return;
        }
        // A cache that lags could still show the harmless rules of a role that has been widened.
        var present =
                listing.reachesPresent()
                        ? escalation
                        : new Escalation(Authorizer.of(storedPolicy()));
        present.check(
                new Escalation.Write(
                        context.user(),
                        resource,
                        context.namespace(),
                        context.name(),
                        object,
                        before));
    }

    private RbacPolicy storedPolicy() throws InterruptedException {
        return new RbacPolicy(
                stored("clusterroles"),
                stored("roles"),
                stored("clusterrolebindings"),
                stored("rolebindings"));
    }

    private List<ObjectNode> stored(String plural) throws InterruptedException {
        return listing.stored(served.find(RBAC, plural).orElseThrow(), "").stream()
                .map(StoredObject::tree)
                .toList();
    }
}
