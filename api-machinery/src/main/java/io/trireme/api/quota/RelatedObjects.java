package io.trireme.api.quota;

import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The other objects on which the usage of one namespace's ResourceClaims depends.
 *
 * @param deviceClass finds one by its name
 * @param pod finds one by its name
 */
public record RelatedObjects(
        Function<String, Optional<ObjectNode>> deviceClass,
        Function<String, Optional<ObjectNode>> pod,
        Supplier<List<ObjectNode>> claims) {
    public static final RelatedObjects NONE =
            new RelatedObjects(_ -> Optional.empty(), _ -> Optional.empty(), List::of);
}
