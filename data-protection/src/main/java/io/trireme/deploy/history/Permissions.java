package io.trireme.deploy.history;

import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.User;
import io.trireme.apiserver.rbac.Attributes;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * One caller's rights to the past. Each needs the verb {@code history} on the resource, beside the
 * verb that reads the present.
 */
final class Permissions {
    private static final String VERB = "history";

    private final Predicate<Attributes> authorizer;
    private final User user;

    /** Decisions on collections, whose names are empty. */
    private final Map<ObjectId, Boolean> collections = new HashMap<>();

    Permissions(Predicate<Attributes> authorizer, User user) {
        this.authorizer = authorizer;
        this.user = user;
    }

    /**
     * @throws ApiStatusException 403 naming the verb that the caller lacks
     */
    void require(ObjectId object) {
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
    }

    /** Whether the caller may see the past of all objects of this one's kind and namespace. */
    boolean mayList(ObjectId object) {
        return collections.computeIfAbsent(
                new ObjectId(object.resource(), object.namespace(), ""),
                collection -> allows("list", collection) && allows(VERB, collection));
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
