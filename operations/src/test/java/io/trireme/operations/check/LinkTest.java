package io.trireme.operations.check;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;

final class LinkTest {
    private static final Optional<String> WORKS = Optional.empty();
    private static final Optional<String> LOST = Optional.of("lost");

    @Test
    void nodeWithoutAWorkingLinkFailsAlone() {
        var ring =
                List.of(
                        new Link("a", "b", LOST),
                        new Link("b", "c", LOST),
                        new Link("c", "a", WORKS));
        assertEquals(
                Map.of("a", WORKS, "b", Optional.of("from b to c: lost"), "c", WORKS),
                Link.byNode(ring));
    }

    @Test
    void singleBrokenLinkFailsBothEnds() {
        var ring =
                List.of(
                        new Link("a", "b", LOST),
                        new Link("b", "c", WORKS),
                        new Link("c", "a", WORKS));
        var failure = Optional.of("from a to b: lost");
        assertEquals(Map.of("a", failure, "b", failure, "c", WORKS), Link.byNode(ring));
    }
}
