package io.trireme.protection.history;

import static java.util.Objects.requireNonNullElse;

import io.trireme.apiserver.registry.object.Author;

import java.time.Instant;
import java.util.List;

/**
 * The versions of one object, oldest first.
 *
 * @param omitted how many older versions the limit left out
 * @param statusOnly how many versions were left out because only the cluster's own fields changed
 */
public record ObjectHistory(
        String resource,
        String namespace,
        String name,
        Coverage archive,
        List<Version> versions,
        long omitted,
        long statusOnly) {
    /**
     * @param action {@code created}, {@code changed}, {@code terminating} or {@code deleted}
     * @param manager the field manager that wrote it; empty if the object does not tell
     * @param diff from the version before, as a unified diff of YAML
     */
    public record Version(
            long revision,
            Instant time,
            String action,
            Author author,
            String manager,
            String diff) {
        public Version {
            // Release 0.4.0 sends none.
            author = requireNonNullElse(author, Author.UNKNOWN);
        }
    }
}
