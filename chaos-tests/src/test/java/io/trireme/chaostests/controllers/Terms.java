package io.trireme.chaostests.controllers;

import io.trireme.chaostests.revisions.Change;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Who led by which Lease from which revision on: the key of a Lease's fence is written whenever its
 * holder changes, and that revision is the token of the new term
 * (docs/decisions/leader-election.md).
 */
public final class Terms {
    private static final String FENCES = "/trireme/fences/";

    /** By Lease, then by token: the holder, empty for nobody. */
    private final Map<String, NavigableMap<Long, String>> holders = new TreeMap<>();

    void add(Change change) {
        if (change.key().startsWith(FENCES)) {
            holders.computeIfAbsent(change.key().substring(FENCES.length()), _ -> new TreeMap<>())
                    .put(change.revision(), change.value().orElse(""));
        }
    }

    /** Who holds a Lease now; empty if nobody does. */
    public Optional<String> holder(String lease) {
        return Optional.ofNullable(holders.get(lease))
                .map(terms -> terms.lastEntry().getValue())
                .filter(holder -> !holder.isEmpty());
    }

    /** How many terms began under a Lease. */
    public long count(String lease) {
        return holders.getOrDefault(lease, new TreeMap<>()).values().stream()
                .filter(holder -> !holder.isEmpty())
                .count();
    }

    /** One sentence for each write that a leader made when its term was over. */
    public List<String> violations(Collection<FencedWrite> writes) {
        var found = new ArrayList<String>();
        for (FencedWrite write : writes) {
            Long next =
                    holders.getOrDefault(write.lease(), new TreeMap<>()).higherKey(write.token());
            if (next != null && write.revision() > next) {
                found.add(
                        "%s was written at %d by the leader of %d, whose term ended at %d"
                                .formatted(write.key(), write.revision(), write.token(), next));
            }
        }
        return found;
    }
}
