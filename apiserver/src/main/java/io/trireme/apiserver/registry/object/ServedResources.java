package io.trireme.apiserver.registry.object;

import io.trireme.api.GroupResource;
import io.trireme.api.GroupVersion;
import io.trireme.api.resource.ResourceDefinition;
import io.trireme.apiserver.ResourceCatalog;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The resources that requests find: the built-in ones, and the custom ones of the moment. Read by
 * any thread; the custom ones are changed by the cache feed's only.
 */
public final class ServedResources implements ResourceCatalog {
    private final Collection<Resource> builtIn;
    private final List<ResourceDefinition> builtInDefinitions;
    private final Set<String> builtInGroups;
    private final Set<GroupVersion> builtInVersions;
    private volatile Present present;

    /** What is served at one moment; immutable. */
    private record Present(
            Map<Path, Resource> byPath,
            Map<GroupResource, List<Resource>> byStorage,
            Map<GroupResource, Resource> customStored,
            Set<GroupVersion> versions,
            List<ResourceDefinition> definitions) {}

    /**
     * @param builtIn stored resources
     * @param builtInDefinitions also those that are answered and never stored
     */
    public ServedResources(
            Collection<Resource> builtIn, Collection<ResourceDefinition> builtInDefinitions) {
        this.builtIn = List.copyOf(builtIn);
        this.builtInDefinitions = List.copyOf(builtInDefinitions);
        builtInGroups =
                builtInDefinitions.stream()
                        .map(definition -> definition.kind().group())
                        .collect(Collectors.toUnmodifiableSet());
        builtInVersions =
                builtInDefinitions.stream()
                        .map(definition -> definition.kind().groupVersion())
                        .collect(Collectors.toUnmodifiableSet());
        setCustom(List.of(), List.of());
    }

    /**
     * Takes the place of all custom resources of before.
     *
     * @param stored the storage version of each definition, served or not
     */
    public void setCustom(Collection<Resource> custom, Collection<Resource> stored) {
        // In order, so that all servers tell the same of the same definitions.
        var byPath = new LinkedHashMap<Path, Resource>();
        // As in Kubernetes, nothing is added to a version that is built in.
        custom.stream()
                .filter(resource ->
                        !builtInVersions.contains(resource.definition().kind().groupVersion()))
                .forEach(resource -> byPath.put(path(resource.definition()), resource));
        builtIn.forEach(resource -> byPath.put(path(resource.definition()), resource));
        var versions = new HashSet<GroupVersion>();
        var definitions = new ArrayList<>(builtInDefinitions);
        for (var resource : byPath.values()) {
            versions.add(resource.definition().kind().groupVersion());
            if (resource.definition().custom().isPresent()) {
                definitions.add(resource.definition());
            }
        }
        var byStorage = byPath.values().stream().collect(Collectors.groupingBy(Resource::storage));
        present =
                new Present(
                        Map.copyOf(byPath),
                        byStorage,
                        stored.stream()
                                .collect(
                                        Collectors.toMap(
                                                Resource::storage,
                                                one -> one,
                                                (first, _) -> first)),
                        Set.copyOf(versions),
                        List.copyOf(definitions));
    }

    private record Path(GroupVersion version, String plural) {}

    private static Path path(ResourceDefinition definition) {
        return new Path(definition.kind().groupVersion(), definition.plural());
    }

    public Optional<Resource> find(GroupVersion version, String plural) {
        return Optional.ofNullable(present.byPath().get(new Path(version, plural)));
    }

    public Optional<Resource> find(ResourceDefinition definition) {
        return Optional.ofNullable(present.byPath().get(path(definition)));
    }

    /** A custom resource in its storage version, which requests may not find. */
    public Optional<Resource> findCustomStored(GroupResource name) {
        return Optional.ofNullable(present.customStored().get(name));
    }

    /** The other resources that serve the same stored objects. */
    public List<Resource> equivalents(ResourceDefinition definition) {
        var current = present;
        var own = current.byPath().get(path(definition));
        return own == null
                ? List.of()
                : current.byStorage().get(own.storage()).stream()
                        .filter(other -> !other.definition().kind().equals(definition.kind()))
                        .filter(other ->
                                other.definition().custom().isPresent()
                                        == definition.custom().isPresent())
                        .toList();
    }

    /** Whether it is declared, though it may have no objects of its own: bindings and the like. */
    public boolean declares(GroupVersion version, String plural) {
        return present.definitions().stream()
                .anyMatch(one ->
                        one.kind().groupVersion().equals(version) && one.plural().equals(plural));
    }

    /** Whether a built-in resource has this name, in any version. */
    public boolean isBuiltIn(GroupResource resource) {
        return builtInDefinitions.stream().anyMatch(one -> one.groupResource().equals(resource));
    }

    /** Whether some version of the group is built in. */
    public boolean hasBuiltIn(String group) {
        return builtInGroups.contains(group);
    }

    public boolean has(GroupVersion version) {
        return present.versions().contains(version);
    }

    @Override
    public List<ResourceDefinition> definitions() {
        return present.definitions();
    }

    /** One of the served forms of each stored resource. */
    public List<Resource> stored() {
        return present.byStorage().values().stream().map(List::getFirst).toList();
    }
}
