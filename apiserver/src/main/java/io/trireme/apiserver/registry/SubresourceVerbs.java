package io.trireme.apiserver.registry;

import io.trireme.api.GroupVersionKind;
import io.trireme.api.kinds.Fields;
import io.trireme.api.kinds.catalog.BuiltInKinds;
import io.trireme.api.resource.ResourceDefinition;
import io.trireme.api.schema.SchemaCatalog;
import io.trireme.api.status.StatusObject;
import io.trireme.api.table.TablePrinter;
import io.trireme.apiserver.AcceptHeader;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.BodyFormats;
import io.trireme.apiserver.RequestInfo;
import io.trireme.apiserver.User;
import io.trireme.apiserver.registry.admission.AdmissionRequest.Operation;
import io.trireme.apiserver.registry.connect.ConnectOptions;
import io.trireme.apiserver.registry.connect.Connects;
import io.trireme.apiserver.registry.object.Clock;
import io.trireme.apiserver.registry.object.Failures;
import io.trireme.apiserver.registry.object.ObjectMeta;
import io.trireme.apiserver.registry.object.Resource;
import io.trireme.apiserver.registry.read.Renderer;
import io.trireme.apiserver.registry.read.Replies;
import io.trireme.apiserver.registry.read.ReplyForm;
import io.trireme.apiserver.registry.write.BodyDecoder;
import io.trireme.apiserver.registry.write.Patching;
import io.trireme.apiserver.registry.write.Preconditions;
import io.trireme.apiserver.registry.write.Updating;
import io.trireme.apiserver.registry.write.WriteContext;
import io.trireme.apiserver.registry.write.WriteOptions;

import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.util.Optional;

/** The verbs of subresources. */
final class SubresourceVerbs {
    /**
     * The legacy resource {@code bindings}, which admission distinguishes from {@code
     * pods/binding}.
     */
    private final ResourceDefinition bindings =
            BuiltInKinds.definitions().stream()
                    .filter(one -> one.kind().equals(Subresources.BINDING))
                    .findFirst()
                    .orElseThrow();

    private final SchemaCatalog schemas;
    private final Verbs verbs;
    private final Updating updating;
    private final Patching patching;
    private final Evictions evictions;
    private final Connects connects;
    private final TokenRequests tokens;
    private final Replies replies;
    private final Clock clock;

    SubresourceVerbs(
            SchemaCatalog schemas,
            Verbs verbs,
            Updating updating,
            Patching patching,
            Evictions evictions,
            Connects connects,
            TokenRequests tokens,
            Replies replies,
            Clock clock) {
        this.schemas = schemas;
        this.verbs = verbs;
        this.updating = updating;
        this.patching = patching;
        this.evictions = evictions;
        this.connects = connects;
        this.tokens = tokens;
        this.replies = replies;
        this.clock = clock;
    }

    ApiReply handle(Resource resource, ApiRequest request, RequestInfo info, User user)
            throws InterruptedException {
        if (Connects.serves(resource.name(), info.subresource())) {
            var admitted =
                    info.subresource().equals("log")
                            ? request
                            : admitConnection(resource, request, info, user);
            return connects.reply(admitted, info, user);
        }
        var subresource = resource.definition().subresources().get(info.subresource());
        if (subresource == null) {
            throw Failures.unknownResource();
        }
        if (!subresource.verbs().contains(info.verb())) {
            throw Failures.methodNotAllowed();
        }
        if (info.verb().equals("create")) {
            AcceptHeader.of(request.headers()).requireMoreThanTables();
        }
        var form = ReplyForm.of(request, resource, false);
        return switch (info.subresource()) {
            case "status" -> part(resource, request, info, user, form, Updating.Kind.STATUS);
            case "approval", "ephemeralcontainers", "finalize", "resize" ->
                    part(resource, request, info, user, form, Updating.Kind.PART);
            case "scale" -> scale(resource, request, info, user, form);
            case "binding" -> bind(resource, request, info, user, form);
            case "eviction" -> evictions.create(resource, request, info, user, form);
            case "token" -> tokens.create(resource, request, info, user, form);
            case String _ -> throw Failures.unknownResource();
        };
    }

    /** Returns the request with the options that admission left. */
    private ApiRequest admitConnection(
            Resource resource, ApiRequest request, RequestInfo info, User user)
            throws InterruptedException {
        var options = ConnectOptions.of(info, request.query());
        var kind = new GroupVersionKind("", "v1", options.path("kind").asString(""));
        var admission =
                Verbs.context(resource, request, info, user, WriteOptions.internal(""))
                        .admission(Operation.CONNECT, kind, options);
        boolean changed = updating.admit(admission);
        updating.validate(admission);
        return changed ? ConnectOptions.applyTo(request, info, options) : request;
    }

    /** A subresource that shows the whole object and changes a part of it. */
    private ApiReply part(
            Resource resource,
            ApiRequest request,
            RequestInfo info,
            User user,
            ReplyForm form,
            Updating.Kind kind)
            throws InterruptedException {
        return switch (info.verb()) {
            case "get" -> verbs.get(resource, request, info, form);
            case "update" -> verbs.update(resource, request, info, user, form, kind);
            case "patch" -> verbs.patch(resource, request, info, user, form, kind);
            case String _ -> throw Failures.methodNotAllowed();
        };
    }

    private ApiReply scale(
            Resource resource, ApiRequest request, RequestInfo info, User user, ReplyForm form)
            throws InterruptedException {
        if (info.verb().equals("get")) {
            var live =
                    verbs.read(resource, info, request.query())
                            .orElseThrow(() -> Failures.notFound(resource.name(), info.name()));
            return scaleReply(
                    resource, form, scaleOf(resource, resource.view().served(live.tree())));
        }
        boolean patch = info.verb().equals("patch");
        var type =
                patch
                        ? Patching.Type.of(BodyFormats.mediaType(request.headers()))
                        : Patching.Type.MERGE;
        Verbs.requirePatch(type, resource);
        boolean apply = type == Patching.Type.APPLY;
        String optionsKind = apply ? "ApplyOptions" : patch ? "PatchOptions" : "UpdateOptions";
        var options = WriteOptions.of(request.query(), optionsKind);
        var context = Verbs.context(resource, request, info, user, options);
        Updating.Change change =
                apply
                        ? live -> appliedScale(request, context, live)
                        : live -> {
                            var scale =
                                    patch
                                            ? patchedScale(type, request, context, live)
                                            : decode(request, context, Subresources.SCALE);
                            Preconditions.requireIdentity(context, scale);
                            Preconditions.requireUid(context, scale, live);
                            admitScale(context, scale, live);
                            return new Updating.Changed(scaled(resource, live, scale), false);
                        };
        var updated = updating.update(context, Updating.Kind.MAIN, change);
        // The write has happened, so it is answered even if the schema pruned the replicas.
        var written = resource.view().served(updated.object().tree());
        return scaleReply(resource, form, lenientScaleOf(resource, written));
    }

    private ApiReply scaleReply(Resource resource, ReplyForm form, ObjectNode scale) {
        var renderer = new Renderer(resource.withDefinition(TablePrinter.SCALE), clock);
        return replies.tree(200, form, renderer.tree(form, scale, true));
    }

    private void admitScale(WriteContext context, ObjectNode scale, ObjectNode live)
            throws InterruptedException {
        var resource = context.resource();
        var admission =
                context.admission(
                        Operation.UPDATE,
                        resource.definition(),
                        Subresources.SCALE,
                        scale,
                        Optional.of(lenientScaleOf(resource, live)));
        if (updating.admit(admission)) {
            Preconditions.requireIdentity(context, scale);
        }
        updating.validate(admission);
    }

    private ObjectNode patchedScale(
            Patching.Type type, ApiRequest request, WriteContext context, ObjectNode live) {
        var resource = context.resource();
        var custom = CustomScale.find(resource.definition());
        var patched =
                patching.patched(
                        type,
                        request.body(),
                        custom.map(one -> one.beforePatch(live))
                                .orElseGet(() -> Subresources.scale(live)),
                        schemas.require("io.k8s.api.autoscaling.v1.Scale"),
                        Subresources.SCALE,
                        context);
        custom.ifPresent(one -> one.requireReplicas(patched));
        return patched;
    }

    /** Who applies a Scale applies the number of replicas, and so owns it in the object itself. */
    private Updating.Changed appliedScale(ApiRequest request, WriteContext context, ObjectNode live)
            throws InterruptedException {
        var scale = patching.applyConfig(request.body(), Subresources.SCALE, context);
        Fields.putIfAbsent(Fields.child(scale, "metadata"), "name", context.name());
        Preconditions.requireIdentity(context, scale);
        Preconditions.requireUid(context, scale, live);
        var resource = context.resource();
        // Admission sees a whole Scale; only its spec is applied.
        var merged = lenientScaleOf(resource, live);
        Fields.copy(scale, merged, "spec");
        admitScale(context, merged, live);
        Fields.copy(merged, scale, "spec");
        var kind = resource.definition().kind();
        var config =
                JsonNodeFactory.instance
                        .objectNode()
                        .put("apiVersion", kind.groupVersion().toString())
                        .put("kind", kind.kind());
        config.putObject("metadata").put("name", context.name());
        if (resource.definition().custom().isEmpty()) {
            config.putObject("spec");
        }
        var object = patching.applied(Optional.of(live), scaled(resource, config, scale), context);
        resource.rules().applyDefaults(object);
        Subresources.takeVersion(scale, object);
        return new Updating.Changed(object, true);
    }

    private static ObjectNode scaleOf(Resource resource, ObjectNode object) {
        return CustomScale.find(resource.definition())
                .map(custom -> custom.scale(object))
                .orElseGet(() -> Subresources.scale(object));
    }

    private static ObjectNode lenientScaleOf(Resource resource, ObjectNode live) {
        return CustomScale.find(resource.definition())
                .map(custom -> custom.before(live))
                .orElseGet(() -> Subresources.scale(live));
    }

    private static ObjectNode scaled(Resource resource, ObjectNode live, ObjectNode scale) {
        return CustomScale.find(resource.definition())
                .map(custom -> custom.scaled(live, scale))
                .orElseGet(() -> Subresources.scaled(live, scale));
    }

    private ObjectNode decode(ApiRequest request, WriteContext context, GroupVersionKind kind) {
        String group = kind.group().isEmpty() ? "core" : kind.group();
        return BodyDecoder.decode(
                request.body(),
                BodyFormats.of(request.headers()),
                schemas.require("io.k8s.api." + group + "." + kind.version() + "." + kind.kind()),
                kind,
                context.options().fieldValidation(),
                context.warnings());
    }

    ApiReply bind(Resource pods, ApiRequest request, RequestInfo info, User user, ReplyForm form)
            throws InterruptedException {
        var options = WriteOptions.of(request.query(), "CreateOptions");
        var sent = Verbs.context(pods, request, info, user, options);
        var binding = decode(request, sent, Subresources.BINDING);
        Preconditions.requireNamespace(sent, binding);
        boolean legacy = info.name().isEmpty();
        var named = legacy ? sent.withName(ObjectMeta.name(binding)) : sent;
        var admission =
                named.admission(
                        Operation.CREATE,
                        legacy ? bindings : pods.definition(),
                        Subresources.BINDING,
                        binding,
                        Optional.empty());
        updating.admit(admission);
        if (!ObjectMeta.name(binding).equals(named.name())) {
            throw Failures.badRequest("name in URL does not match name in Binding object");
        }
        Subresources.requireNodeTarget(binding);
        updating.validate(admission);
        var context = named.withSubresource("binding");
        updating.update(
                context,
                Updating.Kind.INTERNAL,
                live -> {
                    Preconditions.requireSame(context, binding, live);
                    return new Updating.Changed(
                            Subresources.bound(live, binding, clock.seconds()), true);
                });
        return replies.tree(201, form, StatusObject.success(201));
    }
}
