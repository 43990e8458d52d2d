package io.trireme.controllers.namespace;

import io.trireme.controllers.cache.MetadataCaches;
import io.trireme.controllers.discovery.ApiCatalog;
import io.trireme.controllers.discovery.ServedResource;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The content of a namespace according to the metadata caches. It only saves passes that would
 * change nothing; a namespace is never released on the word of a cache.
 */
record CachedContent(MetadataCaches caches) {
    /**
     * The result of a pass over a namespace in which everything is being deleted already. Empty if
     * something is left to delete, or nothing is left.
     */
    Optional<Sweep> findHeld(String namespace) {
        Optional<ApiCatalog> catalog = caches.catalog();
        if (catalog.isEmpty()) {
            return Optional.empty();
        }
        var sweep =
                new Sweep(
                        catalog.get().staleGroups(),
                        new TreeMap<>(),
                        new TreeMap<>(),
                        new TreeMap<>());
        for (List<ServedResource> stage : NamespaceContent.stages(caches.resources(), Set.of())) {
            for (ServedResource resource : stage) {
                var found = new NamespaceContent.Found();
                caches.objects(resource)
                        .ifPresent(cache -> cache.listNamespace(namespace).forEach(found::add));
                if (found.untouched()) {
                    return Optional.empty();
                }
                found.addTo(sweep, resource);
            }
            if (!sweep.remaining().isEmpty()) {
                return Optional.of(sweep);
            }
        }
        return Optional.empty();
    }
}
