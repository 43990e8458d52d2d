package io.trireme.apiserver.routes;

import io.trireme.api.Lazy;
import io.trireme.api.openapi.Descriptions;
import io.trireme.api.openapi.OpenApiDocuments;
import io.trireme.api.openapi.V2Fragment;
import io.trireme.api.resource.ResourceDefinition;
import io.trireme.api.schema.SchemaCatalog;
import io.trireme.apiserver.ResourceCatalog;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The OpenAPI of custom resources. The part of each resource (v2) and of each group version (v3) is
 * built once for all callers, and kept until its definitions change.
 */
final class CustomOpenApi {
    private static final Logger log = LoggerFactory.getLogger(CustomOpenApi.class);

    private final ResourceCatalog catalog;
    private final SchemaCatalog schemas;
    private final Supplier<Descriptions> descriptions;

    // Guarded by this. A changed definition is another object, and is too large to compare.
    private List<ResourceDefinition> known = List.of();
    private SortedMap<String, Version> versions = new TreeMap<>();
    private IdentityHashMap<ResourceDefinition, Lazy<Optional<V2Fragment>>> resources =
            new IdentityHashMap<>();
    private Supplier<List<V2Fragment>> v2 = List::of;

    /** One version of a group. */
    private record Version(
            List<ResourceDefinition> definitions,
            OpenApiDocuments v3,
            Lazy<Optional<V2Fragment>> discovery) {}

    CustomOpenApi(
            ResourceCatalog catalog, SchemaCatalog schemas, Supplier<Descriptions> descriptions) {
        this.catalog = catalog;
        this.schemas = schemas;
        this.descriptions = descriptions;
    }

    List<V2Fragment> v2() {
        Supplier<List<V2Fragment>> current;
        synchronized (this) {
            refresh();
            current = v2;
        }
        return current.get();
    }

    /** The v3 documents, one for each group version. */
    synchronized List<OpenApiDocuments> v3() {
        refresh();
        return versions.values().stream().map(Version::v3).toList();
    }

    /** Builds nothing: it only sorts out which parts are still valid. */
    @SuppressWarnings("ReferenceEquality") // the catalog gives another list when something changed
    private void refresh() {
        var definitions = catalog.definitions();
        if (definitions == known) {
            return;
        }
        var nextVersions = new TreeMap<String, Version>();
        var nextResources = new IdentityHashMap<ResourceDefinition, Lazy<Optional<V2Fragment>>>();
        var parts = new ArrayList<Lazy<Optional<V2Fragment>>>();
        byVersion(definitions)
                .forEach((name, members) -> {
                    var version =
                            Optional.ofNullable(versions.get(name))
                                    .filter(old -> same(old.definitions(), members))
                                    .orElseGet(() -> version(members));
                    nextVersions.put(name, version);
                    parts.add(version.discovery());
                    for (var member : members) {
                        nextResources.put(
                                member,
                                resources.getOrDefault(member, new Lazy<>(() -> fragment(member))));
                        parts.add(nextResources.get(member));
                    }
                });
        known = definitions;
        versions = nextVersions;
        resources = nextResources;
        v2 = new Lazy<>(() -> parts.stream().flatMap(part -> part.get().stream()).toList());
    }

    private static SortedMap<String, List<ResourceDefinition>> byVersion(
            List<ResourceDefinition> definitions) {
        return definitions.stream()
                .filter(one -> one.custom().isPresent())
                .collect(
                        Collectors.groupingBy(
                                one -> one.kind().groupVersion().toString(),
                                TreeMap::new,
                                Collectors.toList()));
    }

    @SuppressWarnings("ReferenceEquality")
    private static boolean same(List<ResourceDefinition> these, List<ResourceDefinition> those) {
        return these.size() == those.size()
                && IntStream.range(0, these.size()).allMatch(i -> these.get(i) == those.get(i));
    }

    private Version version(List<ResourceDefinition> members) {
        var name = members.getFirst().kind().groupVersion();
        return new Version(
                members,
                new OpenApiDocuments(members, schemas, VersionDocument.EMULATED, descriptions),
                new Lazy<>(() -> Optional.of(V2Fragment.of(name, schemas, descriptions.get()))));
    }

    /** One schema that cannot be published must not take the document from all others. */
    private Optional<V2Fragment> fragment(ResourceDefinition definition) {
        try {
            return Optional.of(V2Fragment.of(definition, schemas, descriptions.get()));
        } catch (IllegalArgumentException e) {
            log.atWarn()
                    .addKeyValue("kind", definition.kind())
                    .addKeyValue("reason", e.getMessage())
                    .log("custom resource is left out of OpenAPI v2");
            return Optional.empty();
        }
    }
}
