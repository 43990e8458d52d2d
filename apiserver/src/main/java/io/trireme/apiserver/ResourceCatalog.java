package io.trireme.apiserver;

import io.trireme.api.resource.ResourceDefinition;

import java.util.List;

/** The resources that are currently served, including custom resources. */
@FunctionalInterface
public interface ResourceCatalog {
    /**
     * All definitions, including those of reviews. The same list instance is returned until
     * something changes, so callers may cache what they derive from it.
     */
    List<ResourceDefinition> definitions();

    /**
     * Waits until the definitions are current, including any that another server has already
     * acknowledged.
     *
     * @return false on a timeout, as without a quorum
     */
    default boolean reachesPresent() throws InterruptedException {
        return true;
    }
}
