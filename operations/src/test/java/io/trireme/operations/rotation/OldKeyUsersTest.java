package io.trireme.operations.rotation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.apiserver.User;
import io.trireme.store.memory.InMemoryStore;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

final class OldKeyUsersTest {
    private static final Instant SINCE = Instant.parse("2027-01-01T00:00:00Z");
    private static final Optional<RotationStore.Pending> PENDING =
            Optional.of(new RotationStore.Pending("new", SINCE));

    private final InMemoryStore memory = new InMemoryStore();
    private final RotationStore store = new RotationStore(memory, () -> List.of("a", "b"));
    private Instant now = SINCE;

    @AfterEach
    void close() {
        memory.close();
    }

    private OldKeyUsers start(String server) {
        var users = new OldKeyUsers(server, store, () -> now);
        users.sync(PENDING);
        return users;
    }

    private static void use(OldKeyUsers server, String user) {
        server.saw("certificate", User.of(user));
        server.sync(PENDING);
    }

    @Test
    void anyServerListsTheUsersOfAllAfterARestart() {
        now = SINCE.minusSeconds(1);
        use(start("a"), "early");
        now = SINCE;
        use(start("a"), "ann");
        now = SINCE.plusSeconds(1);
        use(start("a"), "bob");
        now = SINCE.plusSeconds(2);
        use(start("b"), "bob");

        assertEquals(
                List.of(
                        new RotationReport.Use("certificate", "bob", "", now),
                        new RotationReport.Use("certificate", "ann", "", SINCE)),
                start("b").ofCluster("new").uses());
        assertEquals(List.of(), start("b").ofCluster("newer").uses());
    }

    @Test
    void listIsBoundedAndSaysSo() {
        OldKeyUsers users = start("a");
        for (int i = 0; i < 2 * OldKeyUsers.USERS_MAX; i++) {
            users.saw("token", User.of("user-" + i));
        }
        users.sync(PENDING);

        var seen = users.ofCluster("new");

        assertEquals(OldKeyUsers.USERS_MAX, seen.uses().size());
        var lines =
                new RotationReport(
                                Optional.of(SINCE),
                                seen.uses(),
                                seen.truncated(),
                                List.of(),
                                List.of(),
                                0)
                        .lines();
        assertEquals(
                List.of("  and 150 more", "  and others, which the servers have not kept"),
                lines.subList(51, lines.size()));
    }
}
