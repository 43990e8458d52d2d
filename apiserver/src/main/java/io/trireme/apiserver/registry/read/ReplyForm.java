package io.trireme.apiserver.registry.read;

import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.api.text.GoText;
import io.trireme.apiserver.AcceptHeader;
import io.trireme.apiserver.AcceptHeader.MediaRange;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.PrettyPrint;
import io.trireme.apiserver.QueryParameters;
import io.trireme.apiserver.registry.object.Failures;
import io.trireme.apiserver.registry.object.ObjectView;
import io.trireme.apiserver.registry.object.Resource;

import java.util.List;
import java.util.Optional;

/**
 * The form in which a client wants objects.
 *
 * @param include what a Table's rows carry of their objects
 * @param pretty whether JSON is laid out for people
 * @param metaVersion the version of meta.k8s.io that Tables and bare metadata have
 * @param ofList for bare metadata: whether the client asked for that of a list
 * @param inProcess whether the client runs in this server
 */
public record ReplyForm(
        Shape shape,
        Include include,
        Syntax syntax,
        boolean pretty,
        String metaVersion,
        boolean ofList,
        boolean inProcess) {

    /** Of what kind the answer is. */
    enum Shape {
        /** The object itself. */
        OBJECT,
        /** PartialObjectMetadata, or a list of it. */
        METADATA,
        TABLE
    }

    /** What a row of a Table carries. */
    enum Include {
        NONE,
        METADATA,
        OBJECT
    }

    /** How the answer is written. */
    enum Syntax {
        JSON("application/json"),
        YAML("application/yaml"),
        PROTOBUF("application/vnd.kubernetes.protobuf");

        private final String mediaType;

        Syntax(String mediaType) {
            this.mediaType = mediaType;
        }

        String mediaType() {
            return mediaType;
        }
    }

    private static final String LIST = "PartialObjectMetadataList";

    private static final String TYPES =
            "application/json, application/yaml, application/vnd.kubernetes.protobuf";

    /**
     * What the client prefers of what there is.
     *
     * @throws ApiStatusException 406
     */
    public static ReplyForm of(ApiRequest request, Resource resource, boolean watch) {
        var query = request.query();
        boolean known = false;
        for (var range : AcceptHeader.of(request.headers()).ranges()) {
            var syntax = syntax(range.type());
            if (syntax.isEmpty()) {
                continue;
            }
            known = true;
            var shape = shape(range);
            boolean without =
                    switch (syntax.get()) {
                        case JSON -> false;
                        case YAML -> watch;
                        // A Table's cells may hold anything: it has no protobuf form.
                        case PROTOBUF ->
                                !shape.equals(Optional.of(Shape.METADATA))
                                        && (resource.message().isEmpty()
                                                || shape.equals(Optional.of(Shape.TABLE)));
                    };
            if (shape.isPresent() && !without) {
                if (shape.get() == Shape.TABLE) {
                    requireInclude(query);
                }
                return new ReplyForm(
                        shape.get(),
                        include(query),
                        syntax.get(),
                        !watch && PrettyPrint.wanted(request, range),
                        range.parameters().getOrDefault("v", "v1"),
                        range.parameter("as").equals(LIST),
                        request.headers().has(ApiRequest.BUFFERED_HEADER));
            }
        }
        throw notAcceptable(known, watch);
    }

    /**
     * The resource as a response in this form shows it. Bare metadata is the same in all versions
     * and is served as stored, so that cleanup by controllers does not depend on a conversion
     * webhook.
     */
    public Resource shown(Resource resource) {
        return shape == Shape.METADATA && resource.view().remote()
                ? resource.withView(ObjectView.IDENTITY)
                : resource;
    }

    /** The version that a Table or bare metadata names. */
    String metaApiVersion() {
        return "meta.k8s.io/" + metaVersion;
    }

    /**
     * Refuses the metadata of a list where there is one object, and the other way round.
     *
     * @throws ApiStatusException 406
     */
    void requireFor(Resource resource, boolean list) {
        if (shape != Shape.METADATA || ofList == list) {
            return;
        }
        String type = "(*" + resource.goPackage() + "." + resource.kind() + (list ? "List)" : ")");
        throw refused(
                list
                        ? "you requested PartialObjectMetadata, but the requested object is a list "
                                + type
                        : "you requested "
                                + LIST
                                + ", but the requested object is not a list "
                                + type);
    }

    private static Optional<Syntax> syntax(String type) {
        return switch (type) {
            case "*/*", "application/json" -> Optional.of(Syntax.JSON);
            case "application/yaml" -> Optional.of(Syntax.YAML);
            case "application/vnd.kubernetes.protobuf" -> Optional.of(Syntax.PROTOBUF);
            case String _ -> Optional.empty();
        };
    }

    private static Optional<Shape> shape(MediaRange range) {
        String as = range.parameter("as");
        String version = range.parameter("v");
        if (as.isEmpty() && version.isEmpty() && range.parameter("g").isEmpty()) {
            return Optional.of(Shape.OBJECT);
        }
        boolean meta =
                range.parameter("g").equals("meta.k8s.io")
                        && (version.equals("v1") || version.equals("v1beta1"));
        if (!meta) {
            return Optional.empty();
        }
        return switch (as) {
            case "Table" -> Optional.of(Shape.TABLE);
            case "PartialObjectMetadata", LIST -> Optional.of(Shape.METADATA);
            case String _ -> Optional.empty();
        };
    }

    private static Include include(QueryParameters query) {
        return switch (query.text("includeObject")) {
            case "None" -> Include.NONE;
            case "Object" -> Include.OBJECT;
            case String _ -> Include.METADATA;
        };
    }

    private static void requireInclude(QueryParameters query) {
        String text = query.text("includeObject");
        if (!List.of("", "None", "Object", "Metadata").contains(text)) {
            throw Failures.badRequest(
                    "Unable to convert to Table as requested: includeObject: Invalid value: "
                            + GoText.quoted(text)
                            + ": must be 'Metadata', 'Object', 'None', or empty");
        }
    }

    private static ApiStatusException notAcceptable(boolean known, boolean watch) {
        if (watch) {
            return plainNotAcceptable(
                    "application/json;stream=watch,"
                            + " application/vnd.kubernetes.protobuf;stream=watch");
        }
        return known
                ? AcceptHeader.notAcceptable()
                : Failures.bare(
                        406,
                        "NotAcceptable",
                        "406: Not Acceptable\n\nAvailable representations: " + TYPES);
    }

    private static ApiStatusException plainNotAcceptable(String types) {
        return refused("only the following media types are accepted: " + types);
    }

    private static ApiStatusException refused(String why) {
        return new ApiStatusException(new ApiStatus(406, "NotAcceptable", why, Optional.empty()));
    }
}
