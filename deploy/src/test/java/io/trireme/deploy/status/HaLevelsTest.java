package io.trireme.deploy.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class HaLevelsTest {
    /** The flags: b for backups, f for fast failover, u for upgradable, r for renewable. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            # flags | voters | tolerated | servers | schedulers | nodes | level | the next needs
            ur      | 1 | 0 | 1 | 1 | 0 | 0 | scheduled backups
            fur     | 3 | 1 | 3 | 3 | 3 | 0 | scheduled backups
            bur     | 1 | 0 | 1 | 1 | 0 | 1 | three voting store members, and has 1
            bfur    | 2 | 0 | 3 | 3 | 3 | 1 | three voting store members, and has 2
            bfur    | 3 | 0 | 2 | 2 | 3 | 1 | one healthy store member more
            bfur    | 5 | 0 | 3 | 3 | 3 | 1 | one healthy store member more
            bfur    | 3 | 1 | 2 | 2 | 3 | 2 | three ready API servers, and has 2
            bfur    | 3 | 1 | 3 | 1 | 3 | 3 | two ready servers that run
            bfur    | 3 | 1 | 3 | 3 | 1 | 4 | two ready nodes that run containers, and has 1
            bur     | 5 | 1 | 4 | 4 | 2 | 4 | node-failover: fast
            bfr     | 3 | 1 | 3 | 3 | 2 | 5 | every server upgraded
            bfu     | 3 | 1 | 3 | 3 | 2 | 5 | the CA keys
            bfur    | 3 | 1 | 3 | 2 | 2 | 6 |
            """)
    void levelIsTheHighestThatIsMetWithAllBelow(
            String flags,
            int voters,
            int tolerated,
            int servers,
            int schedulers,
            int nodes,
            int level,
            String needs) {
        var levels =
                HaLevels.of(
                        new HaLevels.Facts(
                                flags.contains("b"),
                                voters,
                                tolerated,
                                servers,
                                schedulers,
                                nodes,
                                flags.contains("f"),
                                flags.contains("u"),
                                flags.contains("r")));

        assertEquals(level, levels.reached());
        assertEquals(needs != null, levels.next().isPresent());
        levels.next()
                .ifPresent(
                        next ->
                                assertTrue(
                                        next.startsWith(
                                                "Level %d needs %s".formatted(level + 1, needs)),
                                        next));
    }
}
