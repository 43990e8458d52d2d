package io.trireme.protection.history;

import static java.util.Objects.requireNonNullElse;

import io.trireme.apiserver.registry.object.Author;

import java.time.Instant;
import java.util.List;

/**
 * The objects that changed, each with every user's last change, oldest first.
 *
 * @param truncated whether the limit left out older ones
 * @param filtered whether some are left out because the caller may not see them
 */
public record ChangeList(Coverage archive, List<Item> items, boolean truncated, boolean filtered) {
    /**
     * @param action {@code created}, {@code changed}, {@code terminating} or {@code deleted}
     */
    public record Item(
            String resource,
            String namespace,
            String name,
            long revision,
            Instant time,
            String action,
            Author author) {
        public Item {
            // Release 0.4.0 sends none.
            author = requireNonNullElse(author, Author.UNKNOWN);
        }
    }
}
