package io.trireme.protection.history;

import io.trireme.api.GroupResource;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.api.status.StatusObject;
import io.trireme.apiserver.ApiHandler;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.BodySink;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.ObjectReader;
import io.trireme.apiserver.ResourceCatalog;
import io.trireme.apiserver.User;
import io.trireme.apiserver.rbac.Attributes;
import io.trireme.apiserver.rbac.Authorizer;
import io.trireme.apiserver.registry.cache.ByteBudget;
import io.trireme.config.feature.Feature;
import io.trireme.protection.archive.ChangeHistory;
import io.trireme.store.Revision;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The routes below {@code /trireme/v1/history}. The request chain has authorized the path, and
 * {@link Permissions} guards each object. The routes that return Secrets' values have paths of
 * their own, which audit policies can name and {@code trireme console} does not forward.
 */
public final class HistoryRoutes implements Feature {
    public static final String HISTORY = "/trireme/v1/history";
    static final String WITH_SECRETS = "/trireme/v1/history/with-secrets";
    static final String UNDELETE_PLAN = "/trireme/v1/history/undelete-plan";
    static final String REVERT_PLAN = "/trireme/v1/history/revert-plan";

    private final ChangeHistory history;
    private final ResourceCatalog catalog;
    private final ObjectReader objects;
    private final Predicate<Attributes> authorizer;
    private final HistoryTurns turns;

    public HistoryRoutes(
            ChangeHistory history,
            ResourceCatalog catalog,
            ObjectReader objects,
            Authorizer authorizer) {
        this(history, catalog, objects, authorizer, new HistoryTurns());
    }

    HistoryRoutes(
            ChangeHistory history,
            ResourceCatalog catalog,
            ObjectReader objects,
            Authorizer authorizer,
            HistoryTurns turns) {
        this.turns = turns;
        this.history = history;
        this.catalog = catalog;
        this.objects = objects;
        this.authorizer = request -> authorizer.decide(request).allowed();
    }

    /** Returns a handler that passes all other paths on. */
    @Override
    public ApiHandler before(ApiHandler otherPaths) {
        return (request, info, user) ->
                List.of(HISTORY, WITH_SECRETS, UNDELETE_PLAN, REVERT_PLAN).contains(request.path())
                        ? handle(request, user)
                        : otherPaths.handle(request, info, user);
    }

    private ApiReply handle(ApiRequest request, User user) throws InterruptedException {
        if (!request.method().equals("GET")) {
            throw new ApiStatusException(ApiStatus.methodNotAllowed());
        }
        var query = HistoryQuery.parse(request.query());
        try (var _ = turns.take()) {
            return read(
                    request, query, new Permissions(authorizer, user, history, this::namespaceUid));
        } catch (IOException | UncheckedIOException e) {
            throw new ApiStatusException(
                    ApiStatus.unavailable("cannot read the archive: " + e.getMessage()));
        }
    }

    private String namespaceUid(String name) {
        return objects.find(new GroupResource("", "namespaces"), "", name)
                .map(namespace -> namespace.at("/metadata/uid").asString(""))
                .orElse("");
    }

    private ApiReply read(ApiRequest request, HistoryQuery query, Permissions permissions)
            throws IOException {
        var kinds = new Kinds(catalog.definitions(), history);
        Optional<Kinds.Kind> kind =
                query.kind().isEmpty()
                        ? Optional.empty()
                        : Optional.of(kinds.require(query.kind()));
        var reader = new HistoryReader(history, permissions);
        boolean plan = request.path().equals(UNDELETE_PLAN);
        boolean revert = request.path().equals(REVERT_PLAN);
        if (query.name().isEmpty()) {
            if (revert && !query.user().isEmpty()) {
                return json(new RevertPlanner(history, permissions).ofUser(kind, query));
            }
            if (plan || revert) {
                throw new ApiStatusException(
                        ApiStatus.badRequest("a plan needs a kind and a name"));
            }
            return json(reader.list(kind, query));
        }
        ObjectId object =
                kind.orElseThrow()
                        .object(
                                query.namespace().isEmpty() ? "default" : query.namespace(),
                                query.name());
        long revision = HistoryQuery.number(request.query(), "revision", 0);
        Optional<Revision> chosen =
                revision == 0 ? Optional.empty() : Optional.of(new Revision(revision));
        if (revert) {
            return json(new RevertPlanner(history, permissions).ofObject(object, chosen));
        }
        if (!plan) {
            boolean showSecrets = request.path().equals(WITH_SECRETS);
            return json(
                    chosen.isPresent()
                            ? Map.of("object", reader.version(object, chosen.get(), showSecrets))
                            : reader.versions(object, query, showSecrets));
        }
        var planner = new UndeletePlanner(history, kinds, permissions, objects);
        var outline = planner.plan(object, chosen.orElse(Revision.MAX));
        return new ApiReply.Streaming(
                200, headers("application/jsonl"), client -> send(planner, outline, client));
    }

    /** The response has begun, so a plan that gets no turn has a Status as its only line. */
    private void send(UndeletePlanner planner, UndeletePlanner.Outline outline, BodySink client)
            throws IOException, InterruptedException {
        ByteBudget.Reservation turn;
        try {
            turn = turns.take();
        } catch (ApiStatusException e) {
            client.write(UndeletePlanner.line(StatusObject.failure(e.status())));
            return;
        }
        try (turn) {
            planner.write(
                    outline,
                    line ->
                            turn.send(() -> {
                                client.write(line);
                                client.flush();
                            }));
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private static ApiReply json(Object body) {
        return new ApiReply.Full(
                200, headers("application/json"), JsonMapper.shared().writeValueAsBytes(body));
    }

    private static HttpHeaders headers(String type) {
        return HttpHeaders.of("Content-Type", type).and("Cache-Control", "no-store");
    }
}
