package io.trireme.chaostests.controllers;

import io.trireme.chaostests.revisions.Change;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** All objects at each revision since the first. One thread's. */
public final class ObjectHistory {
    private final List<ObjectChange> changes = new ArrayList<>();
    private final Map<ObjectId, ObjectChange> last = new HashMap<>();
    private final Terms terms = new Terms();

    /** Takes in what was told next. */
    public void add(Collection<Change> news) {
        for (Change change : news) {
            terms.add(change);
            ObjectId.ofKey(change.key())
                    .map(id -> new ObjectChange(change.revision(), id, change.value()))
                    .ifPresent(one -> {
                        changes.add(one);
                        last.put(one.id(), one);
                    });
        }
    }

    /** Every change of an object, in the order of revisions. */
    public List<ObjectChange> changes() {
        return Collections.unmodifiableList(changes);
    }

    /** An object as it was told last; empty if it is not there. */
    public Optional<JsonNode> find(String resource, String namespace, String name) {
        return Optional.ofNullable(last.get(new ObjectId(resource, namespace, name)))
                .flatMap(ObjectChange::object);
    }

    /** Who led when. */
    public Terms terms() {
        return terms;
    }
}
