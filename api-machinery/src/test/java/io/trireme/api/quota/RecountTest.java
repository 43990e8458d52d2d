package io.trireme.api.quota;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.GroupResource;
import io.trireme.api.codec.Json;
import io.trireme.api.quantity.Quantity;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import tools.jackson.databind.node.ObjectNode;

import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

final class RecountTest {
    private static final Instant NOW = Instant.parse("2026-01-01T00:10:00Z");
    private static final GroupResource PODS = new GroupResource("", "pods");
    private static final GroupResource CONFIG_MAPS = new GroupResource("", "configmaps");

    private static ObjectNode object(String json) {
        return (ObjectNode) Json.parse(json.getBytes(UTF_8));
    }

    private static ObjectNode pod(String cpu, String more) {
        return object(
                """
                {"spec":{"containers":[{"name":"c","resources":{"requests":{"cpu":"%s"}}}]}%s}\
                """
                        .formatted(cpu, more));
    }

    private static String used(ObjectNode quota, Map<GroupResource, List<ObjectNode>> objects) {
        var recount = Recount.of(quota, RelatedObjects.NONE);
        var uses = new LinkedHashMap<GroupResource, List<SortedMap<String, Quantity>>>();
        objects.forEach((resource, all) ->
                uses.put(
                        resource,
                        all.stream().map(one -> recount.use(resource, one, NOW)).toList()));
        return recount.used(uses).toString();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    pods                                             | pods
                    requests.cpu                                     | pods
                    hugepages-2Mi                                    | pods
                    requests.example.com/gpu                         | pods resourceclaims.resource.k8s.io
                    requests.storage                                 | persistentvolumeclaims
                    gold.storageclass.storage.k8s.io/requests.storage| persistentvolumeclaims
                    services.nodeports                               | services
                    configmaps                                       | configmaps
                    count/configmaps                                 | configmaps
                    count/deployments.apps                           | deployments.apps
                    count/widgets.example.com                        | widgets.example.com
                    a.deviceclass.resource.k8s.io/devices            | resourceclaims.resource.k8s.io
                    """)
    void limitNamesTheResourceThatIsCounted(String limit, String resource) {
        var resources = Recount.resources(List.of(limit));

        assertEquals(resource, String.join(" ", resources.stream().map(Object::toString).toList()));
        assertTrue(Recount.counts(List.of(limit), resources.first()));
        assertFalse(Recount.counts(List.of(limit), new GroupResource("", "endpoints")));
    }

    @Test
    void everyLimitOfACountedResourceHasItsSumAndNothingElse() {
        var quota =
                object(
                        """
                        {"spec":{"hard":{"pods":"1","requests.cpu":"1","limits.cpu":"1","configmaps":"9"}},
                        "status":{"used":{"pods":"7","secrets":"3"}}}\
                        """);

        var used =
                used(
                        quota,
                        Map.of(
                                PODS,
                                List.of(
                                        pod("300m", ""),
                                        pod("1", ""),
                                        pod("9", ",\"status\":{\"phase\":\"Succeeded\"}")),
                                CONFIG_MAPS,
                                Collections.nCopies(4, object("{}"))));

        // More than the limit is no error: a quota may come after its objects.
        assertEquals("{configmaps=4, limits.cpu=0, pods=2, requests.cpu=1300m}", used);
    }

    @Test
    void whatCannotBeCountedNowStaysAsItWas() {
        var quota =
                object(
                        """
                        {"spec":{"hard":{"pods":"9","count/widgets.example.com":"9"}},
                        "status":{"used":{"pods":"1","count/widgets.example.com":"5"}}}\
                        """);

        var used = used(quota, Map.of(PODS, List.of()));

        assertEquals("{count/widgets.example.com=5, pods=0}", used);
    }

    @Test
    void onlyObjectsInAllScopesCount() {
        var quota =
                object(
                        """
                        {"spec":{"hard":{"pods":"9"},"scopes":["BestEffort"],"scopeSelector":
                        {"matchExpressions":[{"scopeName":"PriorityClass","operator":"In","values":["low"]}]}}}\
                        """);
        var pods =
                List.of(
                        object(
                                """
                                {"spec":{"priorityClassName":"low"},"status":{"qosClass":"BestEffort"}}\
                                """),
                        object("{\"status\":{\"qosClass\":\"BestEffort\"}}"),
                        object("{\"spec\":{\"priorityClassName\":\"low\"}}"));

        assertEquals("{pods=1}", used(quota, Map.of(PODS, pods)));
    }

    @ParameterizedTest(name = "deleted {0} s ago")
    @CsvSource({"29,{count/pods=1; pods=1}", "31,{count/pods=1; pods=0}"})
    void podThatShouldBeGoneKeepsNoRoom(long secondsAgo, String expected) {
        var quota = object("{\"spec\":{\"hard\":{\"pods\":\"9\",\"count/pods\":\"9\"}}}");
        var pod =
                pod(
                        "1",
                        """
                        ,"metadata":{"deletionGracePeriodSeconds":30,"deletionTimestamp":"%s"}\
                        """
                                .formatted(NOW.minusSeconds(secondsAgo)));

        var used = used(quota, Map.of(PODS, List.of(pod)));

        assertEquals(expected.replace(';', ','), used);
    }
}
