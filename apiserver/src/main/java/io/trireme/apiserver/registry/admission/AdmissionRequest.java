package io.trireme.apiserver.registry.admission;

import io.trireme.api.GroupResource;
import io.trireme.api.GroupVersionKind;
import io.trireme.api.apply.ObjectVersions;
import io.trireme.api.resource.ResourceDefinition;
import io.trireme.api.schema.Schema;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.User;
import io.trireme.apiserver.registry.object.Failures;
import io.trireme.apiserver.registry.object.ObjectMeta;
import io.trireme.apiserver.registry.object.Warnings;

import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * A write on its way to the store.
 *
 * @param object the object to be stored, which a policy may change; empty for a delete
 * @param before the stored object; empty for a create
 * @param reviewed whether those are asked whom users of the cluster have registered
 */
public record AdmissionRequest(
        Operation operation,
        Target target,
        Optional<ObjectNode> object,
        Optional<ObjectNode> before,
        User user,
        Options options,
        Warnings warnings,
        boolean reviewed) {

    /** What the write does. */
    public enum Operation {
        CREATE,
        UPDATE,
        DELETE,
        /** Reaches through an object, such as an exec into a pod; nothing is stored. */
        CONNECT
    }

    /**
     * What is written.
     *
     * @param kind of what was sent, which for some subresources is not the resource's own (Binding)
     * @param schema of that kind
     * @param versions the other versions of its objects
     * @param reader reads an object that was changed outside as if a client had sent it
     * @param name empty for a create whose name will be generated, and where a collection is
     *     deleted
     * @param subresource empty for the object itself
     */
    public record Target(
            ResourceDefinition definition,
            GroupVersionKind kind,
            Schema schema,
            ObjectVersions versions,
            UnaryOperator<ObjectNode> reader,
            String namespace,
            String name,
            String subresource) {}

    /** How the client wants the write to be done. */
    public interface Options {
        boolean dryRun();

        /** Whether the request's verb is patch, which the operation does not show. */
        default boolean isPatch() {
            return false;
        }

        /** The options object of Kubernetes, such as CreateOptions. */
        ObjectNode tree();
    }

    public AdmissionRequest withOptions(Options other) {
        return new AdmissionRequest(
                operation, target, object, before, user, other, warnings, reviewed);
    }

    public GroupResource resource() {
        return target.definition().groupResource();
    }

    /** Whether what is sent is not the object itself, but something to be done with it. */
    public boolean isPart() {
        return !target.kind().equals(target.definition().kind());
    }

    /** The kind's name alone. */
    public String kind() {
        return target.kind().kind();
    }

    public String namespace() {
        return target.namespace();
    }

    public String name() {
        return target.name();
    }

    /** The name in a denial. A new object may have only a prefix, and a collection has none. */
    public String shownName() {
        return name().isEmpty()
                ? object.map(one -> ObjectMeta.text(one, "generateName"))
                        .filter(prefix -> !prefix.isEmpty())
                        .orElse("Unknown")
                : name();
    }

    /** A denial with status 403. */
    public ApiStatusException forbidden(String why) {
        return Failures.forbidden(resource(), shownName(), why, List.of());
    }

    public String subresource() {
        return target.subresource();
    }

    /** Whether this creates an object of a resource itself, and no subresource. */
    public boolean creates(String group, String plural) {
        return operation == Operation.CREATE && subresource().isEmpty() && about(group, plural);
    }

    /** Whether this updates an object of a resource itself, and no subresource. */
    public boolean updates(String group, String plural) {
        return operation == Operation.UPDATE && subresource().isEmpty() && about(group, plural);
    }

    public boolean about(String group, String plural) {
        return resource().group().equals(group) && resource().resource().equals(plural);
    }
}
