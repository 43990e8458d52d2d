package io.trireme.node.proxy;

import static io.trireme.node.proxy.TestService.loadBalancer;
import static io.trireme.node.proxy.TestService.ready;
import static io.trireme.node.proxy.TestService.service;
import static io.trireme.node.proxy.TestService.slice;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.trireme.client.ObjectKey;
import io.trireme.node.linux.Transaction;

import org.junit.jupiter.api.Test;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;

final class RulesetTest {
    private static final LocalNode NODE = new LocalNode("here", "", List.of(), List.of());

    private final Ruleset ruleset = new Ruleset(NODE, FrontendRules.Layout.SHARED_CHAINS);

    @Test
    void endpointChangeTouchesOnlyItsElements() {
        Service web = service("web", "10.96.0.5");
        web.getSpec().getPorts().removeLast();
        update(web, "10.0.0.1", "10.0.0.2");

        assertEquals(
                """
                delete element inet trireme-proxy addresses4-masquerade-unless-pod-2 { 10.96.0.5 . tcp . 80 . 1 }
                add element inet trireme-proxy addresses4-masquerade-unless-pod-2 { 10.96.0.5 . tcp . 80 . 1 : 10.0.0.3 . 8080 }
                """,
                script(update(web, "10.0.0.1", "10.0.0.3")));
        assertEquals("", script(update(web, "10.0.0.3", "10.0.0.1")));
    }

    @Test
    void olderServiceKeepsASharedAddressUntilItIsDeleted() {
        Service older = loadBalancer("z", "10.96.0.5", 30005, "203.0.113.1");
        older.getMetadata().setCreationTimestamp("2001-01-01T00:00:00Z");
        Service newer = loadBalancer("a", "10.96.0.6", 30006, "203.0.113.1");
        newer.getMetadata().setCreationTimestamp("2002-01-01T00:00:00Z");
        update(older, "10.0.0.1");

        Ruleset.Change clash = update(newer, "10.0.0.2");
        Ruleset.Change handover = ruleset.update(Map.of(ObjectKey.of(older), ServicePlan.NONE));

        assertFalse(script(clash).contains("203.0.113.1"));
        assertEquals(ObjectKey.of(newer), clash.conflicts().getFirst().loser());
        assertTrue(script(handover).contains("203.0.113.1 . tcp . 80 . 0 : 10.0.0.2 . 8080"));
    }

    @Test
    void namesDoNotAppearInRules() {
        Service service = service("hostile;name", "10.96.0.5");
        service.getSpec().setSessionAffinity("ClientIP");

        String script = script(update(service, "10.0.0.1"));

        assertTrue(script.contains("timeout 10800s"));
        assertFalse(script.contains("hostile"));
    }

    @Test
    void differencesAddUpToTheRulesOfAFreshStart() {
        var random = new Random(1);
        var table = new HashSet<>(ruleset.objects());
        var current = new TreeMap<ObjectKey, ServicePlan>();
        for (int step = 0; step < 300; step++) {
            Map<ObjectKey, ServicePlan> plans = TestService.randomPlans(random, NODE);
            current.putAll(plans);

            Ruleset.Change change = ruleset.update(plans);

            change.deleted().forEach(object -> assertTrue(table.remove(object)));
            change.added().forEach(object -> assertTrue(table.add(object)));
            var fresh = new Ruleset(NODE, FrontendRules.Layout.SHARED_CHAINS);
            fresh.update(current);
            assertEquals(new HashSet<>(fresh.objects()), table);
        }
    }

    private Ruleset.Change update(Service service, String... addresses) {
        var endpoints =
                Stream.of(addresses)
                        .map(address -> ready(address, "there"))
                        .toArray(Endpoint[]::new);
        return ruleset.update(
                Map.of(
                        ObjectKey.of(service),
                        ServicePlan.of(service, List.of(slice("any", "IPv4", endpoints)), NODE)));
    }

    private static String script(Ruleset.Change change) {
        return Transaction.incremental(BaseRules.TABLE, change.added(), change.deleted());
    }
}
