package io.trireme.apiserver.registry.write;

import io.trireme.api.GroupVersionKind;
import io.trireme.api.apply.ObjectVersions;
import io.trireme.api.codec.ObjectDecoder;
import io.trireme.api.resource.ResourceDefinition;
import io.trireme.api.schema.SchemaCatalog;
import io.trireme.apiserver.FieldManager;
import io.trireme.apiserver.User;
import io.trireme.apiserver.registry.admission.AdmissionRequest;
import io.trireme.apiserver.registry.admission.AdmissionRequest.Operation;
import io.trireme.apiserver.registry.admission.AdmissionRequest.Target;
import io.trireme.apiserver.registry.object.Author;
import io.trireme.apiserver.registry.object.Fence;
import io.trireme.apiserver.registry.object.Resource;
import io.trireme.apiserver.registry.object.Warnings;

import tools.jackson.databind.node.ObjectNode;

import java.util.Optional;
import java.util.Set;

/**
 * What a write is about and who makes it.
 *
 * @param namespace empty for cluster-scoped objects
 * @param name empty for a create, whose object names itself
 * @param manager who will own the fields that the write sets
 */
public record WriteContext(
        Resource resource,
        String namespace,
        String name,
        String subresource,
        User user,
        WriteOptions options,
        String manager,
        Optional<Fence> fence,
        Warnings warnings) {
    /** The name under which Kubernetes' API server owns what it writes of its own accord. */
    private static final String SERVER_MANAGER = "kube-apiserver";

    /** The user of such writes. */
    public static final User SERVER = User.of("system:apiserver", User.MASTERS);

    /** Subresources through which something else is sent than the object, which is asked about. */
    private static final Set<String> PARTS = Set.of("binding", "eviction", "scale", "token");

    /** Of a write that the server makes of its own accord. */
    public static WriteContext ofServer(
            Resource resource, String namespace, String name, String subresource) {
        return ofServer(resource, namespace, name, subresource, SERVER_MANAGER);
    }

    /** As above, for a part that has a name of its own in Kubernetes. */
    public static WriteContext ofServer(
            Resource resource, String namespace, String name, String subresource, String manager) {
        return new WriteContext(
                resource,
                namespace,
                name,
                subresource,
                SERVER,
                WriteOptions.internal(manager),
                manager,
                Optional.empty(),
                new Warnings());
    }

    public WriteContext withName(String name) {
        return new WriteContext(
                resource, namespace, name, subresource, user, options, manager, fence, warnings);
    }

    public WriteContext withSubresource(String subresource) {
        return new WriteContext(
                resource, namespace, name, subresource, user, options, manager, fence, warnings);
    }

    public WriteContext withOptions(WriteOptions options) {
        return new WriteContext(
                resource, namespace, name, subresource, user, options, manager, fence, warnings);
    }

    /**
     * This write as policies see it. Those that the cluster's users have registered are not asked
     * about what the server writes of its own accord: it has to work for them to be repaired.
     */
    AdmissionRequest admission(
            Operation operation, Optional<ObjectNode> object, Optional<ObjectNode> before) {
        var definition = resource.definition();
        return new AdmissionRequest(
                operation,
                new Target(
                        definition,
                        definition.kind(),
                        definition.schema(),
                        resource.view().versions(),
                        this::read,
                        namespace,
                        name,
                        subresource),
                object,
                before,
                user,
                options.forAdmission(operation),
                warnings,
                !isServersOwn() && !PARTS.contains(subresource));
    }

    private ObjectNode read(ObjectNode changed) {
        var object = ObjectDecoder.conform(changed, resource.definition().schema()).object();
        resource.rules().applyDefaults(object);
        return object;
    }

    /**
     * As {@link #admission}, of something that is done with an object.
     *
     * @param definition of the resource in the request's path
     * @param part such as a Binding
     */
    public AdmissionRequest admission(
            Operation operation,
            ResourceDefinition definition,
            GroupVersionKind kind,
            ObjectNode part,
            Optional<ObjectNode> before) {
        // Connection options have no schema.
        var schema = SchemaCatalog.builtIn().findKind(kind);
        return new AdmissionRequest(
                operation,
                new Target(
                        definition,
                        kind,
                        schema.orElse(definition.schema()),
                        ObjectVersions.ALIKE,
                        changed ->
                                schema.map(one -> ObjectDecoder.conform(changed, one).object())
                                        .orElse(changed),
                        namespace,
                        name,
                        subresource),
                Optional.of(part),
                before,
                user,
                options.forAdmission(operation),
                warnings,
                true);
    }

    /** As above, for a new part of this resource. */
    public AdmissionRequest admission(Operation operation, GroupVersionKind kind, ObjectNode part) {
        return admission(operation, resource.definition(), kind, part, Optional.empty());
    }

    /** Whether the server writes of its own accord. */
    boolean isServersOwn() {
        // The name is a cheap test that almost every request fails.
        return user.name().equals(SERVER.name()) && user.equals(SERVER);
    }

    /** Whether this is a Lease in a namespace of the leaders or the nodes. */
    boolean isSystemLease() {
        return resource.is("coordination.k8s.io", "leases")
                && (namespace.equals("kube-system") || namespace.equals("kube-node-lease"));
    }

    /**
     * Heartbeats, Events and programs' reports of status are most of the writes, and get no record.
     */
    Optional<Author> findAuthor() {
        boolean report =
                subresource.equals("status")
                        || subresource.equals("binding")
                        || resource.is("", "endpoints");
        boolean routine =
                resource.is("coordination.k8s.io", "leases")
                        || resource.is("", "events")
                        || resource.is("events.k8s.io", "events")
                        || (report && user.name().startsWith("system:"));
        return routine ? Optional.empty() : Optional.of(Author.of(user));
    }

    public boolean dryRun() {
        return options.dryRun();
    }

    /** The manager of a client that names none: its user agent up to the first slash. */
    public static String managerOf(WriteOptions options, Optional<String> userAgent) {
        return FieldManager.of(options.fieldManager(), userAgent);
    }
}
