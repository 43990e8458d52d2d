package io.trireme.chaostests.controllers;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * An API object.
 *
 * @param resource group and plural, like {@code apps/deployments} and {@code core/pods}
 * @param namespace empty if it lies in none
 */
public record ObjectId(String resource, String namespace, String name) {
    public static final String NAMESPACES = "core/namespaces";
    public static final String PODS = "core/pods";

    /** {@code /registry/GROUP/PLURAL/NAMESPACE/NAME}, or without the namespace. */
    private static final Pattern KEY =
            Pattern.compile("/registry/([^/]+/[^/]+)/(?:([^/]+)/)?([^/]+)");

    /** The object that lies under a key of the store; empty if none does. */
    static Optional<ObjectId> ofKey(String key) {
        var match = KEY.matcher(key);
        return match.matches()
                ? Optional.of(
                        new ObjectId(
                                match.group(1),
                                Optional.ofNullable(match.group(2)).orElse(""),
                                match.group(3)))
                : Optional.empty();
    }

    @Override
    public String toString() {
        return resource + " " + (namespace.isEmpty() ? "" : namespace + "/") + name;
    }
}
