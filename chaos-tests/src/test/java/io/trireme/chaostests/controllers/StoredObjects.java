package io.trireme.chaostests.controllers;

import io.trireme.chaostests.revisions.Change;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A history as a test writes it down, one revision after the other, in the namespace shop. */
final class StoredObjects {
    private final List<Change> changes = new ArrayList<>();
    private long revision = 1;

    private StoredObjects add(String key, Optional<String> json) {
        revision++;
        changes.add(new Change(revision, key, json.map(text -> text.replace('\'', '"'))));
        return this;
    }

    /**
     * @param resource such as {@code apps/replicasets}
     * @param json with {@code '} for quotation marks
     */
    StoredObjects put(String resource, String name, String json) {
        return add("/registry/" + resource + "/shop/" + name, Optional.of(json));
    }

    StoredObjects delete(String resource, String name) {
        return add("/registry/" + resource + "/shop/" + name, Optional.empty());
    }

    StoredObjects deleteNamespace() {
        return add("/registry/core/namespaces/shop", Optional.empty());
    }

    /** A pod that was just made. */
    StoredObjects pod(String name, String owner) {
        return pod(name, owner, "", "");
    }

    /** A pod that serves. */
    StoredObjects ready(String name, String owner) {
        return pod(name, owner, "", "'conditions':[{'type':'Ready','status':'True'}]");
    }

    StoredObjects going(String name, String owner) {
        return pod(name, owner, "'deletionTimestamp':'2026-01-01T00:00:00Z',", "");
    }

    StoredObjects pod(String name, String owner, String metadata, String status) {
        return put(
                "core/pods",
                name,
                ("{'metadata':{%s'name':'%s','ownerReferences':[{'controller':true,'name':'%s'}]},"
                                + "'status':{%s}}")
                        .formatted(metadata, name, owner, status));
    }

    /** The term of a leader begins. */
    StoredObjects leader(String holder) {
        return add("/trireme/fences/kube-system/controllers", Optional.of(holder));
    }

    ObjectHistory history() {
        var history = new ObjectHistory();
        history.add(changes);
        return history;
    }

    List<String> violations(Rules rules) {
        history().changes().forEach(rules::check);
        return rules.violations();
    }
}
