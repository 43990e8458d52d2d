package io.trireme.api.cel;

import java.util.Optional;

/** Says what a user may do, to expressions of admission that ask ({@code authorizer}). */
@FunctionalInterface
public interface AccessJudge {
    Answer judge(Question question);

    /**
     * @param error why an authorizer could not decide; empty if all could
     */
    record Answer(boolean allowed, String reason, String error) {}

    /** An account of a namespace. */
    record ServiceAccount(String namespace, String name) {}

    /**
     * @param account whose right it is; empty for the user who makes the request
     * @param path of what is no resource; else empty
     * @param resource empty for a path
     */
    record Question(
            Optional<ServiceAccount> account,
            String verb,
            String path,
            String group,
            String resource,
            String subresource,
            String namespace,
            String name,
            String fieldSelector,
            String labelSelector) {}
}
