package io.trireme.controllers.nodeipam;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Arrays;
import java.util.List;

class PodCidrPlanTest {
    /** Of 10.244.0.0/22, four nodes get a /24 each. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(
            textBlock =
                    """
                    the first,                       '',                                      10.244.0.0/24
                    the next,                        10.244.0.0/24,                           10.244.1.0/24
                    not the one just given back,     10.244.1.0/24,                           10.244.2.0/24
                    unless it is the last,           10.244.1.0/24 10.244.3.0/24,             10.244.0.0/24
                    around larger ones,              10.244.0.0/23,                           10.244.2.0/24
                    around smaller ones,             10.244.0.77/32,                          10.244.1.0/24
                    whatever others have,            10.0.0.0/24 fd00::/64,                   10.244.0.0/24
                    none when all are taken,         10.0.0.0/8,
                    """)
    void nodeGets(String name, String taken, String expected) {
        var cidrs = ClusterCidrs.parse(List.of("10.244.0.0/22"), 24, 64, List.of());

        var plan = PodCidrPlan.plan(cidrs, nodes(taken), 1);

        assertEquals(expected == null ? List.of() : List.of(List.of(expected)), plan);
    }

    @Test
    void nodeGetsOneOfEachFamilyOrNothing() {
        var cidrs = ClusterCidrs.parse(List.of("fd00:10::/63", "10.244.0.0/16"), 24, 64, List.of());

        assertEquals(
                List.of(List.of("fd00:10:0:1::/64", "10.244.1.0/24")),
                PodCidrPlan.plan(cidrs, nodes("fd00:10::/64 10.244.0.0/24"), 2));
        assertEquals(List.of(), PodCidrPlan.plan(cidrs, nodes("fd00:10::/62"), 1));
    }

    @Test
    void rangesOfServicesAreNotGiven() {
        var cidrs =
                ClusterCidrs.parse(
                        List.of("10.0.0.0/16"), 24, 64, List.of("10.0.0.0/23", "fd00::/112"));

        assertEquals(List.of(List.of("10.0.2.0/24")), PodCidrPlan.plan(cidrs, List.of(), 1));
    }

    @Test
    void aBatchGetsDistinctRangesUntilNoneIsLeft() {
        var cidrs = ClusterCidrs.parse(List.of("10.244.0.0/22"), 24, 64, List.of());

        assertEquals(
                List.of(
                        List.of("10.244.2.0/24"),
                        List.of("10.244.3.0/24"),
                        List.of("10.244.0.0/24")),
                PodCidrPlan.plan(cidrs, nodes("10.244.1.0/24"), 5));
    }

    @Test
    void wrongRangesAreRefused() {
        assertTrue(refusal("10.244.0.0").contains("is not a range such as"));
        assertTrue(refusal("10.244.0.0/25").contains("cannot get a /24 of 10.244.0.0/25"));
        assertTrue(refusal("10.0.0.0/7").contains("1 to 65536"));
        assertTrue(refusal("10.1.0.0/16", "10.2.0.0/16").contains("one of each family"));
    }

    private static String refusal(String... ranges) {
        return assertThrows(
                        IllegalArgumentException.class,
                        () -> ClusterCidrs.parse(List.of(ranges), 24, 64, List.of()))
                .getMessage();
    }

    private static List<Node> nodes(String taken) {
        return Arrays.stream(taken.split(" ", -1))
                .filter(range -> !range.isEmpty())
                .map(range -> new NodeBuilder().withNewSpec().withPodCIDRs(range).endSpec().build())
                .toList();
    }
}
