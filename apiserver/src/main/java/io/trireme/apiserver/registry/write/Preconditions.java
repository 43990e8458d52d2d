package io.trireme.apiserver.registry.write;

import io.trireme.api.GroupResource;
import io.trireme.api.status.FieldError;
import io.trireme.apiserver.registry.object.Failures;
import io.trireme.apiserver.registry.object.ObjectMeta;
import io.trireme.apiserver.registry.read.ListOptions;
import io.trireme.store.Revision;

import tools.jackson.databind.node.ObjectNode;

import java.util.List;

/** What an object that a client sent says of the one it is meant for, which has to be true. */
public final class Preconditions {
    private Preconditions() {}

    /** Refuses an object that has another name or namespace than the path, and adds the latter. */
    public static void requireIdentity(WriteContext context, ObjectNode object) {
        String name = ObjectMeta.name(object);
        if (name.isEmpty()) {
            throw Failures.badRequest(
                    "the name of the object ("
                            + context.name()
                            + " based on URL) was undeterminable: name must be provided");
        }
        if (!name.equals(context.name())) {
            throw Failures.badRequest(
                    "the name of the object ("
                            + name
                            + ") does not match the name on the URL ("
                            + context.name()
                            + ")");
        }
        requireNamespace(context, object);
    }

    /** Rejects an object of another namespace than the path's, and adds the latter. */
    public static void requireNamespace(WriteContext context, ObjectNode object) {
        String namespace = ObjectMeta.namespace(object);
        if (!context.resource().definition().namespaced()) {
            ObjectMeta.of(object).remove("namespace");
        } else if (namespace.isEmpty()) {
            ObjectMeta.of(object).put("namespace", context.namespace());
        } else if (!namespace.equals(context.namespace())) {
            throw Failures.badRequest(
                    "the namespace of the provided object does not match the namespace sent on"
                            + " the request");
        }
    }

    /** Refuses a write of an object that names another version than the present one. */
    static void requireVersion(WriteContext context, ObjectNode object, Revision live) {
        var resource = context.resource();
        String text = ObjectMeta.text(object, "resourceVersion");
        long asked;
        try {
            asked = text.isEmpty() ? 0 : ListOptions.parseVersion(text);
        } catch (NumberFormatException e) {
            throw Failures.plain(e.getMessage());
        }
        if (asked == 0 && !resource.rules().updateMayOverwrite()) {
            throw Failures.invalid(
                    resource.name().group(),
                    resource.name().resource(),
                    context.name(),
                    List.of(
                            FieldError.invalid(
                                    "metadata.resourceVersion",
                                    "0",
                                    "must be specified for an update")));
        }
        if (asked != 0 && asked != live.value()) {
            throw Failures.conflict(resource.name(), context.name(), Failures.MODIFIED);
        }
    }

    /** Refuses a PUT that names another uid than the stored object has. */
    public static void requireUid(WriteContext context, ObjectNode object, ObjectNode before) {
        require(context, "UID", ObjectMeta.uid(object), ObjectMeta.uid(before));
    }

    /** As {@link #requireUid}, and the same of the resourceVersion. */
    public static void requireSame(WriteContext context, ObjectNode sent, ObjectNode before) {
        requireUid(context, sent, before);
        require(
                context,
                "ResourceVersion",
                ObjectMeta.text(sent, "resourceVersion"),
                ObjectMeta.text(before, "resourceVersion"));
    }

    /** Refuses to delete another object, or another version of it, than a client has asked for. */
    static void requireAsked(
            WriteContext context, DeleteOptions options, Revision revision, ObjectNode object) {
        var resource = context.resource();
        var kind = new GroupResource(resource.name().group(), resource.kind());
        String uid = ObjectMeta.uid(object);
        options.preconditionUid()
                .filter(asked -> !asked.equals(uid))
                .ifPresent(asked -> {
                    throw Failures.conflict(
                            kind,
                            context.name(),
                            "the UID in the precondition ("
                                    + asked
                                    + ") does not match the UID in record ("
                                    + uid
                                    + "). The object might have been deleted and then"
                                    + " recreated");
                });
        options.preconditionVersion()
                .filter(asked -> !asked.equals(revision.toString()))
                .ifPresent(asked -> {
                    throw Failures.conflict(
                            kind,
                            context.name(),
                            "the ResourceVersion in the precondition ("
                                    + asked
                                    + ") does not match the ResourceVersion in record ("
                                    + revision
                                    + "). The object might have been modified");
                });
    }

    /**
     * @param asked empty if the client does not care
     */
    private static void require(WriteContext context, String what, String asked, String actual) {
        if (asked.isEmpty() || asked.equals(actual)) {
            return;
        }
        var resource = context.resource();
        throw Failures.conflict(
                resource.name(),
                context.name(),
                "StorageError: invalid object, Code: 4, Key: /registry/"
                        + resource.name().resource()
                        + "/"
                        + resource.path(context.namespace(), context.name())
                        + ", ResourceVersion: 0, AdditionalErrorMsg: Precondition failed: "
                        + what
                        + " in precondition: "
                        + asked
                        + ", "
                        + what
                        + " in object meta: "
                        + actual);
    }
}
