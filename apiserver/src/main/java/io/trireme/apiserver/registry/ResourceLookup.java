package io.trireme.apiserver.registry;

import io.trireme.api.GroupVersion;
import io.trireme.api.definition.CustomDefinition;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.registry.cache.StorageKeys;
import io.trireme.apiserver.registry.object.ObjectStorage;
import io.trireme.apiserver.registry.object.Resource;
import io.trireme.apiserver.registry.object.ServedResources;
import io.trireme.apiserver.registry.read.Listing;

import java.util.Optional;

/** Finds the resource of a request, also if another server has established it just now. */
record ResourceLookup(ServedResources served, ObjectStorage storage, Listing listing) {
    /**
     * @return empty if nothing of that name is served, or if it is answered and never stored
     * @throws ApiStatusException 503 if it is defined and this server's caches lag
     */
    Optional<Resource> find(GroupVersion version, String plural) throws InterruptedException {
        var found = served.find(version, plural);
        if (found.isPresent() || served.declares(version, plural) || !isDefined(version, plural)) {
            return found;
        }
        if (!listing.reachesPresent()) {
            throw new ApiStatusException(
                    ApiStatus.unavailable("this server is not ready to serve the resource yet", 1));
        }
        return served.find(version, plural);
    }

    private boolean isDefined(GroupVersion version, String plural) {
        String name = plural + "." + version.group();
        return storage.read(StorageKeys.key(CustomDefinition.RESOURCE, "", name)).isPresent();
    }
}
