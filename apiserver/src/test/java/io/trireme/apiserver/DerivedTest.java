package io.trireme.apiserver;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.trireme.api.GroupResource;
import io.trireme.apiserver.server.FakeObjects;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;

final class DerivedTest {
    private static final GroupResource ROLES =
            new GroupResource("rbac.authorization.k8s.io", "roles");

    private final FakeObjects objects = new FakeObjects();

    private void put(String name) {
        objects.put(ROLES, "{\"metadata\":{\"name\":\"" + name + "\"}}");
    }

    private List<String> names() {
        return objects.stream(ROLES, "").map(role -> role.at("/metadata/name").asString()).toList();
    }

    @Test
    void itIsMadeAgainAfterAChangeOnly() {
        try (var derived = Derived.from(objects, List.of(ROLES), this::names)) {
            put("a");
            var first = derived.present();
            assertEquals(List.of("a"), first);
            assertSame(first, derived.present());
            put("b");
            assertEquals(List.of("a", "b"), derived.present());
        }
    }

    /** Who is slow must neither hide a change from others nor undo what they found. */
    @Test
    void whoAsksAfterAChangeWaitsForOneWhoReadBeforeIt() throws Exception {
        put("a");
        var others = new Others();
        try (var derived = Derived.from(objects, List.of(ROLES), () -> others.meanwhile(names()))) {
            others.ask = new FutureTask<>(derived::present);
            assertEquals(List.of("a"), derived.present());
            assertEquals(List.of("a", "b"), others.ask.get());
            assertEquals(List.of("a", "b"), derived.present());
        }
    }

    /** What happens between the first reading of the objects and the end of making. */
    private final class Others {
        private FutureTask<List<String>> ask = new FutureTask<>(List::of);
        private boolean asked;

        List<String> meanwhile(List<String> read) {
            if (!asked) {
                asked = true;
                put("b");
                var thread = Thread.ofPlatform().start(ask);
                await().until(() -> thread.getState() == Thread.State.BLOCKED || ask.isDone());
            }
            return read;
        }
    }

    @Test
    void whatCouldNotBeMadeIsTriedAgain() {
        var failures = new AtomicInteger(1);
        try (var derived =
                Derived.from(
                        objects,
                        List.of(ROLES),
                        () -> {
                            if (failures.getAndDecrement() > 0) {
                                throw new IllegalStateException("not now");
                            }
                            return names();
                        })) {
            assertThrows(IllegalStateException.class, derived::present);
            assertEquals(List.of(), derived.present());
        }
    }
}
