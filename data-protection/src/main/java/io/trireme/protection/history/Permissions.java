package io.trireme.protection.history;

import io.trireme.api.GroupResource;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.User;
import io.trireme.apiserver.rbac.Attributes;
import io.trireme.apiserver.registry.cache.StorageKeys;
import io.trireme.protection.archive.ChangeHistory;
import io.trireme.store.Bytes;
import io.trireme.store.KeyRange;
import io.trireme.store.Revision;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * One caller's rights to the past. Each needs the verb {@code history} on the resource, beside the
 * verb that reads the present. A right in a namespace does not reach an earlier one of that name.
 */
final class Permissions {
    private static final String VERB = "history";
    private static final KeyRange NAMESPACES =
            KeyRange.prefix(Bytes.utf8(StorageKeys.prefix(new GroupResource("", "namespaces"))));

    private final Predicate<Attributes> authorizer;
    private final User user;
    private final ChangeHistory history;
    private final UnaryOperator<String> liveUids;

    /** The first revision that the caller may see of a collection, whose name is empty. */
    private final Map<ObjectId, Revision> collections = new HashMap<>();

    /** The namespaces at the archive's end. Read when first needed. */
    private final Map<String, Namespace> namespaces = new HashMap<>();

    private record Namespace(String uid, Revision created) {}

    /**
     * @param liveUids gives the UID of the present namespace of a name; empty text if there is none
     */
    Permissions(
            Predicate<Attributes> authorizer,
            User user,
            ChangeHistory history,
            UnaryOperator<String> liveUids) {
        this.liveUids = liveUids;
        this.authorizer = authorizer;
        this.user = user;
        this.history = history;
    }

    /**
     * Returns the first revision of an object that the caller may see.
     *
     * @throws ApiStatusException 403 naming the verb that the caller lacks
     */
    Revision require(ObjectId object) {
        for (String verb : List.of("get", VERB)) {
            if (!allows(verb, object)) {
                String why =
                        "User \"%s\" lacks the verb \"%s\" on resource \"%s\" in API group \"%s\" %s"
                                .formatted(
                                        user.name(),
                                        verb,
                                        object.resource().resource(),
                                        object.resource().group(),
                                        object.namespace().isEmpty()
                                                ? "at the cluster scope"
                                                : "in the namespace \"" + object.namespace() + '"');
                throw new ApiStatusException(
                        ApiStatus.forbidden(object.resource(), object.name(), why, List.of()));
            }
        }
        return firstVisible("get", object);
    }

    /** Whether the caller may see all objects of this one's kind and namespace at a revision. */
    boolean mayList(ObjectId object, Revision revision) {
        Revision first =
                collections.computeIfAbsent(
                        new ObjectId(object.resource(), object.namespace(), ""),
                        collection ->
                                allows("list", collection) && allows(VERB, collection)
                                        ? firstVisible("list", collection)
                                        : Revision.MAX);
        return !first.isAfter(revision);
    }

    private Revision firstVisible(String verb, ObjectId allowed) {
        var anywhere = new ObjectId(allowed.resource(), "", allowed.name());
        if (allows(verb, anywhere) && allows(VERB, anywhere)) {
            return Revision.INITIAL;
        }
        if (namespaces.isEmpty()) {
            readNamespaces();
        }
        // An archive that is behind may end with the namespace's predecessor.
        return Optional.ofNullable(namespaces.get(allowed.namespace()))
                .filter(one -> one.uid().equals(liveUids.apply(allowed.namespace())))
                .map(Namespace::created)
                .orElse(Revision.MAX);
    }

    private void readNamespaces() {
        try {
            List<ChangeHistory.Span> spans = history.spans();
            var _ = Coverage.of(spans); // It rejects an empty archive.
            history.state(
                    NAMESPACES,
                    spans.getLast().last(),
                    entry -> {
                        var namespace = new Namespace(UndeletePlanner.uid(entry), entry.created());
                        ObjectId.find(entry.key())
                                .ifPresent(id -> namespaces.put(id.name(), namespace));
                        return true;
                    });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean allows(String verb, ObjectId object) {
        return authorizer.test(
                new Attributes(
                        user,
                        verb,
                        true,
                        object.namespace(),
                        object.resource().group(),
                        object.resource().resource(),
                        "",
                        object.name(),
                        ""));
    }
}
