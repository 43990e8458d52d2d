package io.trireme.protection.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;
import io.trireme.api.codec.YamlTrees;
import io.trireme.apiserver.registry.object.Author;
import io.trireme.protection.archive.ChangeHistory;
import io.trireme.store.Bytes;
import io.trireme.store.KeyRange;
import io.trireme.store.KeyValue;
import io.trireme.store.Revision;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/** A history in memory, with one change a second. */
final class FakeHistory implements ChangeHistory {
    private final List<Change> changes = new ArrayList<>();
    private final Map<Bytes, KeyValue> live = new HashMap<>();

    private Author author = Author.UNKNOWN;

    /** Sets who makes the following changes. */
    void as(String user) {
        author = new Author(user, "", "", user.startsWith("system:"));
    }

    static JsonNode tree(String yaml) {
        return YamlTrees.parse(yaml.getBytes(UTF_8)).value();
    }

    /** Returns the object of a key below {@code /registry/}. */
    static ObjectId id(String key) {
        return ObjectId.find(Bytes.utf8("/registry/" + key)).orElseThrow();
    }

    /** Writes an object whose UID is its name. */
    void put(String key, String yaml) {
        ObjectId id = id(key);
        var object = ((ObjectNode) tree(yaml)).put("apiVersion", "v1");
        object.withObject("/metadata").put("name", id.name()).put("uid", id.name());
        put(id, object);
    }

    void put(ObjectId id, JsonNode object) {
        Bytes key = id.key().start();
        KeyValue old = live.get(key);
        Revision revision = last().next();
        live.put(
                key,
                new KeyValue(
                        key,
                        Bytes.wrap(Json.write(object)),
                        old == null ? revision : old.created(),
                        revision,
                        old == null ? 1 : old.version() + 1));
        changes.add(new Change(key, revision, time(revision), Optional.of(live.get(key)), author));
    }

    void delete(String key) {
        Bytes bytes = id(key).key().start();
        live.remove(bytes);
        changes.add(
                new Change(bytes, last().next(), time(last().next()), Optional.empty(), author));
    }

    private Revision last() {
        return new Revision(changes.size() + 1L);
    }

    private static Instant time(Revision revision) {
        return Instant.ofEpochSecond(revision.value());
    }

    @Override
    public List<Span> spans() {
        return List.of(new Span(Revision.INITIAL, time(Revision.INITIAL), last(), time(last())));
    }

    @Override
    public void changes(KeyRange keys, Instant since, Predicate<Change> visitor) {
        var _ =
                changes.stream()
                        .filter(change ->
                                keys.contains(change.key()) && !change.time().isBefore(since))
                        .allMatch(visitor);
    }

    @Override
    public void state(KeyRange keys, Revision revision, Predicate<KeyValue> visitor) {
        var state = new TreeMap<Bytes, Optional<KeyValue>>();
        changes.stream()
                .filter(change ->
                        keys.contains(change.key()) && !change.revision().isAfter(revision))
                .forEach(change -> state.put(change.key(), change.entry()));
        var _ = state.values().stream().flatMap(Optional::stream).allMatch(visitor);
    }
}
