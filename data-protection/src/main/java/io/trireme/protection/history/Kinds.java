package io.trireme.protection.history;

import io.trireme.api.GroupResource;
import io.trireme.api.GroupVersion;
import io.trireme.api.definition.CustomDefinition;
import io.trireme.api.kinds.catalog.BuiltInKinds;
import io.trireme.api.resource.ResourceDefinition;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.registry.cache.StorageKeys;
import io.trireme.protection.archive.ChangeHistory;
import io.trireme.store.Bytes;
import io.trireme.store.KeyRange;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The kinds whose objects the archive may hold: those served now, and those of deleted CRDs. */
final class Kinds {
    private static final Set<GroupResource> BUILT_IN =
            BuiltInKinds.definitions().stream()
                    .map(ResourceDefinition::groupResource)
                    .collect(Collectors.toUnmodifiableSet());

    /**
     * One version of a kind.
     *
     * @param stored the resource under which its objects are stored
     * @param names all that kubectl accepts, in lower case
     */
    record Kind(
            GroupResource stored,
            GroupVersion version,
            String kind,
            boolean namespaced,
            Set<String> names) {
        /** Accepts {@code deploy}, {@code deployments.apps} and {@code Deployment.v1.apps}. */
        private boolean matches(String text) {
            String[] parts = text.toLowerCase(Locale.ROOT).split("\\.", 2);
            return names.contains(parts[0])
                    && (parts.length == 1
                            || (version.group() + ".").startsWith(parts[1] + ".")
                            || parts[1].equals(version.version() + "." + version.group()));
        }

        ObjectId object(String namespace, String name) {
            return new ObjectId(stored, namespaced ? namespace : "", name);
        }
    }

    private final List<Kind> served;
    private final ChangeHistory history;

    /** Read when first needed. */
    private Optional<List<Kind>> deleted = Optional.empty();

    Kinds(List<ResourceDefinition> definitions, ChangeHistory history) {
        // As in kubectl, the core group wins a name, and a built-in kind wins over a custom one.
        this.served =
                definitions.stream()
                        .filter(one -> one.verbs().contains("watch"))
                        .sorted(
                                Comparator.comparing((ResourceDefinition one) ->
                                                one.custom().isPresent())
                                        .thenComparing(one -> !one.kind().group().isEmpty()))
                        .map(Kinds::of)
                        .toList();
        this.history = history;
    }

    static boolean isBuiltIn(GroupResource resource) {
        return BUILT_IN.contains(resource);
    }

    /** Takes a name such as {@code jobs.batch}. */
    static boolean isBuiltIn(String qualifiedResource) {
        String[] parts = qualifiedResource.split("\\.", 2);
        return isBuiltIn(new GroupResource(parts.length == 1 ? "" : parts[1], parts[0]));
    }

    /**
     * @throws ApiStatusException 404 if no kind has this name
     */
    Kind require(String text) throws IOException {
        return find(kind -> kind.matches(text))
                .orElseThrow(() ->
                        new ApiStatusException(
                                ApiStatus.bare(
                                        404,
                                        "NotFound",
                                        "neither the server nor its archive has a resource type \""
                                                + text
                                                + '"')));
    }

    /** Returns the kind of an owner reference, in the version that is preferred now. */
    Optional<Kind> findOwner(String apiVersion, String kind) throws IOException {
        String group = apiVersion.substring(0, Math.max(0, apiVersion.indexOf('/')));
        return find(one -> one.version().group().equals(group) && one.kind().equals(kind));
    }

    private Optional<Kind> find(Predicate<Kind> wanted) throws IOException {
        Optional<Kind> found = served.stream().filter(wanted).findFirst();
        if (found.isPresent()) {
            return found;
        }
        if (deleted.isEmpty()) {
            deleted = Optional.of(readDeleted());
        }
        return deleted.get().stream().filter(wanted).findFirst();
    }

    /** A CRD is marked before it is removed, so each deleted one is among the changes. */
    private List<Kind> readDeleted() throws IOException {
        var kinds = new TreeMap<Bytes, Kind>();
        history.changes(
                KeyRange.prefix(Bytes.utf8(StorageKeys.prefix(CustomDefinition.RESOURCE))),
                Instant.EPOCH,
                change -> {
                    change.entry()
                            .map(entry -> CustomDefinition.outline(entry.value().array()))
                            .filter(crd -> crd.path("metadata").has("deletionTimestamp"))
                            .ifPresent(crd -> kinds.put(change.key(), of(crd.path("spec"))));
                    return true;
                });
        return List.copyOf(kinds.values());
    }

    private static Kind of(ResourceDefinition definition) {
        var kind = definition.kind();
        String group =
                definition.custom().isPresent()
                        ? kind.group()
                        : BuiltInKinds.storageKind(kind).group();
        return new Kind(
                new GroupResource(group, definition.plural()),
                kind.groupVersion(),
                kind.kind(),
                definition.namespaced(),
                names(
                        Stream.of(definition.plural(), definition.singular(), kind.kind()),
                        definition.shortNames().stream()));
    }

    private static Kind of(JsonNode spec) {
        JsonNode names = spec.path("names");
        String group = spec.path("group").asString("");
        String version =
                spec.path("versions")
                        .valueStream()
                        .filter(one -> one.path("served").asBoolean(false))
                        .map(one -> one.path("name").asString(""))
                        .findFirst()
                        .orElse("v1");
        return new Kind(
                new GroupResource(group, names.path("plural").asString("")),
                new GroupVersion(group, version),
                names.path("kind").asString(""),
                spec.path("scope").asString("").equals("Namespaced"),
                names(
                        Stream.of("plural", "singular", "kind")
                                .map(field -> names.path(field).asString("")),
                        names.path("shortNames").valueStream().map(name -> name.asString(""))));
    }

    private static Set<String> names(Stream<String> full, Stream<String> abbreviations) {
        return Stream.concat(full, abbreviations)
                .filter(name -> !name.isEmpty())
                .map(name -> name.toLowerCase(Locale.ROOT))
                .collect(Collectors.toUnmodifiableSet());
    }
}
