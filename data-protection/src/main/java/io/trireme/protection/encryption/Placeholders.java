package io.trireme.protection.encryption;

import io.trireme.api.GroupResource;
import io.trireme.api.GroupVersionKind;
import io.trireme.api.codec.Json;
import io.trireme.api.kinds.catalog.BuiltInKinds;
import io.trireme.api.resource.ResourceDefinition;
import io.trireme.apiserver.registry.cache.StorageKeys;
import io.trireme.apiserver.registry.object.Undecryptable;
import io.trireme.store.Bytes;
import io.trireme.store.Consistency;
import io.trireme.store.KeyValue;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;
import io.trireme.store.Store;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import tools.jackson.databind.JsonNode;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The {@link Undecryptable} objects that stand in for values that no key decrypts. */
final class Placeholders {
    private static final Logger log = LoggerFactory.getLogger(Placeholders.class);
    private static final int LOGGED_MAX = 1_000;
    private static final GroupResource DEFINITIONS =
            new GroupResource("apiextensions.k8s.io", "customresourcedefinitions");

    private final Store store;
    private final Set<Bytes> logged = ConcurrentHashMap.newKeySet();

    /**
     * @param store decrypts what it reads
     */
    Placeholders(Store store) {
        this.store = store;
    }

    Bytes of(KeyValue entry) {
        String key = entry.key().toUtf8();
        if (logged.size() < LOGGED_MAX && logged.add(entry.key())) {
            log.atError()
                    .addKeyValue("key", key)
                    .log("a stored object cannot be decrypted; it can only be listed and deleted");
        }
        // Group, resource, namespace if there is one, and name.
        String[] parts = key.substring(StorageKeys.ROOT.length()).split("/", 4);
        if (parts.length < 3) {
            return entry.value();
        }
        String group = parts[0].equals("core") ? "" : parts[0];
        GroupVersionKind kind =
                findBuiltIn(new GroupResource(group, parts[1]))
                        .orElseGet(() -> custom(group, parts[1]));
        return Bytes.wrap(
                Undecryptable.placeholder(
                        kind, parts.length == 4 ? parts[2] : "", parts[parts.length - 1]));
    }

    private static Optional<GroupVersionKind> findBuiltIn(GroupResource resource) {
        return BuiltInKinds.definitions().stream()
                .filter(one -> one.plural().equals(resource.resource()))
                .map(ResourceDefinition::kind)
                .filter(kind -> kind.group().equals(resource.group()))
                .findFirst();
    }

    private GroupVersionKind custom(String group, String plural) {
        Bytes key = StorageKeys.key(DEFINITIONS, "", plural + "." + group);
        var found =
                (RangeOutcome.Found)
                        store.range(RangeRequest.of(key).with(Consistency.SERIALIZABLE));
        for (KeyValue entry : found.entries()) {
            JsonNode spec = Json.parse(entry.value().array()).path("spec");
            for (JsonNode version : spec.path("versions")) {
                if (version.path("storage").asBoolean(false)) {
                    return new GroupVersionKind(
                            group,
                            version.path("name").asString(""),
                            spec.path("names").path("kind").asString(""));
                }
            }
        }
        return new GroupVersionKind(group, "v1", "Unknown");
    }
}
