package io.trireme.apiserver.registry;

import io.trireme.api.kinds.core.NodePeerView;
import io.trireme.api.status.ApiStatusException;
import io.trireme.api.status.StatusObject;
import io.trireme.api.text.GoText;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.AuditAnnotations;
import io.trireme.apiserver.BodyFormats;
import io.trireme.apiserver.QueryParameters;
import io.trireme.apiserver.RequestInfo;
import io.trireme.apiserver.User;
import io.trireme.apiserver.registry.admission.PodPriority;
import io.trireme.apiserver.registry.object.Failures;
import io.trireme.apiserver.registry.object.Fence;
import io.trireme.apiserver.registry.object.ObjectMeta;
import io.trireme.apiserver.registry.object.ObjectStorage;
import io.trireme.apiserver.registry.object.Resource;
import io.trireme.apiserver.registry.object.StoredObject;
import io.trireme.apiserver.registry.object.Undecryptable;
import io.trireme.apiserver.registry.object.Warnings;
import io.trireme.apiserver.registry.read.ListOptions;
import io.trireme.apiserver.registry.read.Listing;
import io.trireme.apiserver.registry.read.Replies;
import io.trireme.apiserver.registry.read.ReplyForm;
import io.trireme.apiserver.registry.read.Watching;
import io.trireme.apiserver.registry.write.BodyDecoder;
import io.trireme.apiserver.registry.write.CollectionDeletion;
import io.trireme.apiserver.registry.write.Creation;
import io.trireme.apiserver.registry.write.DeleteOptions;
import io.trireme.apiserver.registry.write.Deletion;
import io.trireme.apiserver.registry.write.Patching;
import io.trireme.apiserver.registry.write.Preconditions;
import io.trireme.apiserver.registry.write.Updating;
import io.trireme.apiserver.registry.write.WriteContext;
import io.trireme.apiserver.registry.write.WriteGuard;
import io.trireme.apiserver.registry.write.WriteOptions;

import tools.jackson.databind.node.ObjectNode;

import java.util.Optional;
import java.util.Set;

/** The verbs of a resource itself. */
final class Verbs {
    /** The size at which a list ends for a client that holds it whole in this process. */
    private static final long BUFFERED_BYTES = 4 << 20;

    /** Said where a delete of a Job leaves open what becomes of its pods. */
    private static final String PODS_PRESERVED =
            "child pods are preserved by default when jobs are deleted; set"
                    + " propagationPolicy=Background to remove them or set"
                    + " propagationPolicy=Orphan to suppress this warning";

    private static final Set<String> READS = Set.of("get", "list", "watch");
    private static final int APPLY_ATTEMPTS_MAX = 5;

    private final ObjectStorage storage;
    private final Creation creation;
    private final Updating updating;
    private final Patching patching;
    private final Deletion deletion;
    private final Listing listing;
    private final Watching watching;
    private final Replies replies;
    private final WriteGuard guard;

    Verbs(
            ObjectStorage storage,
            Creation creation,
            Updating updating,
            Patching patching,
            Deletion deletion,
            Listing listing,
            Watching watching,
            Replies replies,
            WriteGuard guard) {
        this.storage = storage;
        this.creation = creation;
        this.updating = updating;
        this.patching = patching;
        this.deletion = deletion;
        this.listing = listing;
        this.watching = watching;
        this.replies = replies;
        this.guard = guard;
    }

    ApiReply handle(Resource resource, ApiRequest request, RequestInfo info, User user)
            throws InterruptedException {
        String verb = info.verb();
        boolean misplaced =
                (verb.equals("create") && !info.name().isEmpty())
                        || ((verb.equals("update") || verb.equals("patch"))
                                && info.name().isEmpty());
        boolean ofAllNamespaces =
                resource.definition().namespaced()
                        && info.namespace().isEmpty()
                        && !READS.contains(verb);
        if (misplaced
                || ofAllNamespaces
                || !resource.allows(verb)
                || request.method().equals("HEAD")) {
            throw Failures.methodNotAllowed();
        }
        var form = ReplyForm.of(request, resource, verb.equals("watch"));
        return switch (verb) {
            case "get" -> get(form.shown(resource), request, info, form);
            case "list" -> list(resource, request, info, form);
            case "watch" -> watch(resource, request, info, form);
            case "create" -> create(resource, request, info, user, form);
            case "update" -> update(resource, request, info, user, form, Updating.Kind.MAIN);
            case "patch" -> patch(resource, request, info, user, form, Updating.Kind.MAIN);
            case "delete" -> delete(resource, request, info, user, form);
            case "deletecollection" -> deleteCollection(resource, request, info, user, form);
            case String _ -> throw Failures.methodNotAllowed();
        };
    }

    private ApiReply list(Resource resource, ApiRequest request, RequestInfo info, ReplyForm form)
            throws InterruptedException {
        var options = ListOptions.of(request.query(), info, resource, false);
        return replies.list(
                form.shown(resource),
                form,
                form.inProcess()
                        ? listing.list(resource, options, BUFFERED_BYTES)
                        : listing.list(resource, options));
    }

    private ApiReply watch(Resource resource, ApiRequest request, RequestInfo info, ReplyForm form)
            throws InterruptedException {
        var options = ListOptions.of(request.query(), info, resource, true);
        // A field selector may name a field that only the converted object has.
        var shown =
                request.query().text("fieldSelector").isEmpty() ? form.shown(resource) : resource;
        if (request.query().text(NodePeerView.PARAMETER).equals(NodePeerView.NAME)) {
            shown = Watching.peerView(shown, options, form);
        }
        return request.asksForWebSocket()
                ? watching.overWebSocket(shown, options, form)
                : watching.watch(shown, options, form);
    }

    static WriteContext context(
            Resource resource,
            ApiRequest request,
            RequestInfo info,
            User user,
            WriteOptions options) {
        return new WriteContext(
                resource,
                resource.definition().namespaced() ? info.namespace() : "",
                info.name(),
                info.subresource(),
                user,
                options,
                WriteContext.managerOf(options, request.headers().first("User-Agent")),
                Fence.of(request.headers()),
                Warnings.current());
    }

    ApiReply get(Resource resource, ApiRequest request, RequestInfo info, ReplyForm form)
            throws InterruptedException {
        var object =
                read(resource, info, request.query())
                        .orElseThrow(() -> Failures.notFound(resource.name(), info.name()));
        Undecryptable.reject(object.json());
        return replies.found(resource, form, resource.key(info.namespace(), info.name()), object);
    }

    Optional<StoredObject> read(Resource resource, RequestInfo info, QueryParameters query)
            throws InterruptedException {
        if (query.flag("export")) {
            throw Failures.badRequest(
                    "the export parameter, deprecated since v1.14, is no longer supported");
        }
        String version = query.text("resourceVersion");
        String path = resource.path(info.namespace(), info.name());
        if (version.isEmpty()) {
            return storage.read(resource.key(info.namespace(), info.name()))
                    .map(object -> new StoredObject(object.body(), object.revision(), path));
        }
        try {
            listing.awaitRevision(ListOptions.parseVersion(version));
        } catch (NumberFormatException e) {
            throw Failures.plain(
                    "resourceVersion: Invalid value: "
                            + GoText.quoted(version)
                            + ": "
                            + e.getMessage());
        }
        return resource.cache().find(path).map(StoredObject::of).flatMap(StoredObject::findLoaded);
    }

    private ApiReply create(
            Resource resource, ApiRequest request, RequestInfo info, User user, ReplyForm form)
            throws InterruptedException {
        var options = WriteOptions.of(request.query(), "CreateOptions");
        var context = context(resource, request, info, user, options);
        var object = decode(resource, request, context);
        var created = creation.create(context, object);
        return replies.object(201, resource, form, created);
    }

    private ObjectNode decode(Resource resource, ApiRequest request, WriteContext context) {
        var object =
                BodyDecoder.decode(
                        request.body(),
                        BodyFormats.of(request.headers()),
                        resource.definition().schema(),
                        resource.definition().kind(),
                        context.options().fieldValidation(),
                        context.warnings());
        AuditAnnotations.identify(
                ObjectMeta.name(object),
                ObjectMeta.uid(object),
                ObjectMeta.text(object, "resourceVersion"));
        return object;
    }

    ApiReply update(
            Resource resource,
            ApiRequest request,
            RequestInfo info,
            User user,
            ReplyForm form,
            Updating.Kind kind)
            throws InterruptedException {
        var options = WriteOptions.of(request.query(), "UpdateOptions");
        var context = context(resource, request, info, user, options);
        var object = decode(resource, request, context);
        Preconditions.requireIdentity(context, object);
        var updated =
                updating.find(
                        context,
                        kind,
                        live -> {
                            Preconditions.requireUid(context, object, live);
                            var copy = object.deepCopy();
                            resource.rules().applyDefaults(copy);
                            return new Updating.Changed(copy, false);
                        });
        if (updated.isPresent()) {
            return replies.object(200, resource, form, updated.get().object());
        }
        if (kind != Updating.Kind.MAIN || !resource.rules().updateMayCreate()) {
            throw Failures.notFound(resource.name(), context.name());
        }
        guard.requireCreate(context);
        var created = creation.create(context, object);
        return replies.object(201, resource, form, created);
    }

    ApiReply patch(
            Resource resource,
            ApiRequest request,
            RequestInfo info,
            User user,
            ReplyForm form,
            Updating.Kind kind)
            throws InterruptedException {
        var type = Patching.Type.of(BodyFormats.mediaType(request.headers()));
        requirePatch(type, resource);
        boolean apply = type == Patching.Type.APPLY;
        var options = WriteOptions.of(request.query(), apply ? "ApplyOptions" : "PatchOptions");
        var context = context(resource, request, info, user, options);
        if (apply) {
            return apply(context, request, form, kind);
        }
        var definition = resource.definition();
        var updated =
                updating.update(
                        context,
                        kind,
                        live -> {
                            var object =
                                    patching.patched(
                                            type,
                                            request.body(),
                                            live,
                                            definition.schema(),
                                            definition.kind(),
                                            context);
                            resource.rules().applyDefaults(object);
                            return new Updating.Changed(object, false);
                        });
        try {
            return replies.object(200, form.shown(resource), form, updated.object());
        } catch (ApiStatusException e) {
            if (!updated.unconverted()) {
                throw e;
            }
            return doneButNotConverted(e, context, form);
        }
    }

    /** What lists merge by is not known of custom resources. */
    static void requirePatch(Patching.Type type, Resource resource) {
        if (type == Patching.Type.STRATEGIC && resource.definition().custom().isPresent()) {
            throw Failures.unknownBody(
                    "application/json-patch+json, application/merge-patch+json,"
                            + " application/apply-patch+yaml");
        }
    }

    private ApiReply apply(
            WriteContext context, ApiRequest request, ReplyForm form, Updating.Kind kind)
            throws InterruptedException {
        var resource = context.resource();
        var config = patching.applyConfig(request.body(), resource.definition().kind(), context);
        for (int attempt = 1; ; attempt++) {
            var updated =
                    updating.find(
                            context,
                            kind,
                            live -> {
                                var object = patching.applied(Optional.of(live), config, context);
                                resource.rules().applyDefaults(object);
                                keepAskedVersion(config, live, object);
                                return new Updating.Changed(object, true);
                            });
            if (updated.isPresent()) {
                return replies.object(200, resource, form, updated.get().object());
            }
            if (kind != Updating.Kind.MAIN) {
                throw Failures.notFound(resource.name(), context.name());
            }
            String uid = ObjectMeta.uid(config);
            if (!uid.isEmpty()) {
                throw Failures.conflict(
                        resource.name(),
                        context.name(),
                        "uid mismatch: the provided object specified uid "
                                + uid
                                + ", and no existing object was found");
            }
            var object = patching.applied(Optional.empty(), config, context);
            Preconditions.requireIdentity(context, object);
            resource.rules().applyDefaults(object);
            // As in Kubernetes: which version an object had that is not there does not matter.
            ObjectMeta.of(object).remove("resourceVersion");
            guard.requireCreate(context);
            try {
                var created = creation.admit(context, object);
                return replies.object(201, resource, form, created);
            } catch (ApiStatusException e) {
                // Somebody else created it meanwhile; apply to that.
                if (!e.status().reason().equals("AlreadyExists") || attempt == APPLY_ATTEMPTS_MAX) {
                    throw e;
                }
            }
        }
    }

    /**
     * The version that the client asked for is what the write is checked against; one that asks for
     * none applies to whatever is there, also where an update may not.
     */
    private static void keepAskedVersion(ObjectNode config, ObjectNode live, ObjectNode object) {
        var asked = ObjectMeta.has(config, "resourceVersion") ? config : live;
        ObjectMeta.copy(asked, object, "resourceVersion");
    }

    private ApiReply delete(
            Resource resource, ApiRequest request, RequestInfo info, User user, ReplyForm form)
            throws InterruptedException {
        var options = DeleteOptions.of(request);
        var context = deleteContext(resource, request, info, user, options);
        var deleted = deletion.delete(context, options);
        if (deleted.gone() && !resource.definition().returnsDeleted()) {
            return replies.tree(200, form, Replies.deleted(resource, deleted.object()));
        }
        // Other pending deletes get 200, which older clients expect.
        boolean accepted = !deleted.gone() && options.orphanDependents().equals(Optional.of(false));
        try {
            return replies.object(accepted ? 202 : 200, resource, form, deleted.object());
        } catch (ApiStatusException e) {
            return doneButNotConverted(e, context, form);
        }
    }

    /** The response to a write that needed no conversion shrinks to a Status if its own fails. */
    private ApiReply doneButNotConverted(
            ApiStatusException failure, WriteContext context, ReplyForm form) {
        if (!Failures.isConversion(failure)) {
            throw failure;
        }
        context.warnings().add(failure.status().message());
        return replies.tree(200, form, StatusObject.success(200));
    }

    private static WriteContext deleteContext(
            Resource resource,
            ApiRequest request,
            RequestInfo info,
            User user,
            DeleteOptions options) {
        var write = WriteOptions.internal("").withDryRun(options.dryRun());
        var context = context(resource, request, info, user, write);
        boolean left = options.propagation().isEmpty() && options.orphanDependents().isEmpty();
        if (left && resource.is("batch", "jobs")) {
            context.warnings().add(PODS_PRESERVED);
        }
        return context;
    }

    /** As Kubernetes lists what it deletes: in pages, all of them, so that a version is exact. */
    private static ListOptions inPages(ListOptions options) {
        return options.limit() > 0 ? options : options.withLimit(Long.MAX_VALUE);
    }

    private ApiReply deleteCollection(
            Resource resource, ApiRequest request, RequestInfo info, User user, ReplyForm form)
            throws InterruptedException {
        var options = DeleteOptions.of(request);
        var context = deleteContext(resource, request, info, user, options);
        var listed =
                listing.list(
                        resource, inPages(ListOptions.of(request.query(), info, resource, false)));
        var page =
                listed.with(
                        listed.objects().stream()
                                .filter(one ->
                                        !PodPriority.isSystemClass(resource.name(), one.path()))
                                .toList());
        new CollectionDeletion(deletion).delete(context, options, page.objects());
        var shown =
                form.inProcess()
                        ? page.objects().subList(0, page.countWithin(BUFFERED_BYTES))
                        : page.objects();
        try {
            return replies.list(
                    resource,
                    form,
                    page.with(CollectionDeletion.readableAfterwards(resource, shown)));
        } catch (ApiStatusException e) {
            return doneButNotConverted(e, context, form);
        }
    }
}
