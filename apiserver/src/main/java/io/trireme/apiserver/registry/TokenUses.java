package io.trireme.apiserver.registry;

import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.registry.object.Clock;
import io.trireme.apiserver.registry.object.ObjectMeta;
import io.trireme.apiserver.registry.write.SystemObjects;
import io.trireme.common.loop.Work;

import tools.jackson.databind.node.ObjectNode;

import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Notes the day on which a token that lies in a Secret was used last, as a label of the Secret
 * (KEP-2799). Requests do not wait for it: they leave a note here, and a round writes all notes.
 * One that is lost comes again with the token's next use.
 */
final class TokenUses {
    private static final String LABEL = "kubernetes.io/legacy-token-last-used";

    /** Notes that wait; more are passed over until the next round. */
    private static final int COUNT_MAX = 1000;

    private record Used(String namespace, String name) implements Comparable<Used> {
        @Override
        public int compareTo(Used other) {
            int order = namespace.compareTo(other.namespace);
            return order == 0 ? name.compareTo(other.name) : order;
        }
    }

    private final Clock clock;

    /** Guarded by itself. */
    private final TreeSet<Used> notes = new TreeSet<>();

    TokenUses(Clock clock) {
        this.clock = clock;
    }

    /** The token in this Secret is being used. */
    void note(ObjectNode secret) {
        String last = secret.path("metadata").path("labels").path(LABEL).asString("");
        if (last.equals(today())) {
            return;
        }
        synchronized (notes) {
            if (notes.size() < COUNT_MAX) {
                notes.add(new Used(ObjectMeta.namespace(secret), ObjectMeta.name(secret)));
            }
        }
    }

    private String today() {
        return LocalDate.ofInstant(clock.now(), ZoneOffset.UTC).toString();
    }

    /** Writes the notes so far; one that cannot be written keeps no other. */
    Work writing(SystemObjects objects) {
        return () -> {
            Optional<ApiStatusException> failure = Optional.empty();
            for (var used : taken()) {
                try {
                    objects.amend(
                            SystemObjects.object("v1", "Secret", used.namespace(), used.name()),
                            secret -> ObjectMeta.labels(secret).put(LABEL, today()));
                } catch (ApiStatusException e) {
                    failure = Optional.of(e);
                }
            }
            if (failure.isPresent()) {
                throw failure.get();
            }
        };
    }

    private List<Used> taken() {
        synchronized (notes) {
            var taken = List.copyOf(notes);
            notes.clear();
            return taken;
        }
    }
}
