package io.trireme.protection.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;
import io.trireme.api.status.ApiStatus;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiStream;
import io.trireme.client.ApiTransport;
import io.trireme.client.ApiUnreachableException;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** The order of an undelete's writes when the API fails in between. */
final class UndeleteTest {
    private final Map<String, JsonNode> stored = new LinkedHashMap<>();
    private final StringWriter out = new StringWriter();

    /** Returns the status with which a creation fails, or 0. */
    private Function<String, Integer> failure = _ -> 0;

    private Undelete.RecreatedNamespace recreated = Undelete.RecreatedNamespace.REFUSE;

    /** Changes what is created, as a webhook does. */
    private Consumer<ObjectNode> admission = _ -> {};

    /** An API that stores what is created, and ignores patches. */
    private final class Api implements ApiTransport {
        @Override
        public ApiResponse call(ApiCall call) {
            String path = call.pathAndQuery().split("\\?", 2)[0];
            if (call.method().equals("POST")) {
                JsonNode object = Json.parse(call.body());
                String name = object.at("/metadata/name").asString();
                int status = failure.apply(name);
                if (status != 0) {
                    return new ApiResponse(status, new TreeMap<>(), "{}".getBytes(UTF_8));
                }
                admission.accept((ObjectNode) object);
                path += "/" + name;
                stored.put(path, object);
            }
            return stored.containsKey(path)
                    ? new ApiResponse(200, new TreeMap<>(), Json.write(stored.get(path)))
                    : new ApiResponse(404, new TreeMap<>(), "{}".getBytes(UTF_8));
        }

        @Override
        public ApiStream stream(ApiCall call) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {}
    }

    /** An object whose resource is also its name. */
    private static UndeletePlan.Step step(String name, String yaml) {
        var object = (ObjectNode) FakeHistory.tree(yaml);
        object.withObject("/metadata").put("name", name).put("uid", name);
        return new UndeletePlan.Step(name, "", name, "/r/" + name, object, Map.of(), false, "");
    }

    private void undelete(String... resources) throws IOException, InterruptedException {
        undelete(Stream.of(resources).map(name -> step(name, "{}")).toList());
    }

    private void undelete(List<UndeletePlan.Step> steps) throws IOException, InterruptedException {
        var plan =
                new UndeletePlan(
                        "target",
                        2,
                        Instant.EPOCH,
                        List.of(),
                        steps,
                        steps.size(),
                        Map.of("shop", "first"),
                        List.of(),
                        true);
        var undelete =
                new Undelete(
                        new HistoryClient(new Api()),
                        plan,
                        new PrintWriter(out),
                        Duration.ofMinutes(1),
                        recreated);
        assertTrue(undelete.preview(ZoneOffset.UTC));
        undelete.run();
    }

    @Test
    void outageKeepsTheOrder() throws Exception {
        var calls = new AtomicInteger();
        failure = _ -> calls.incrementAndGet() == 1 ? 503 : 0;

        undelete("secrets", "deployments.apps");

        assertEquals(List.of("/r/secrets", "/r/deployments.apps"), List.copyOf(stored.keySet()));
    }

    @Test
    void objectWhoseWebhookIsAmongTheDeletedFollowsIt() throws Exception {
        failure = name -> name.equals("parrots") && stored.isEmpty() ? 500 : 0;

        undelete("parrots", "deployments.apps");

        assertEquals(List.of("/r/deployments.apps", "/r/parrots"), List.copyOf(stored.keySet()));
    }

    @Test
    void rejectedObjectFailsTheRunButNotTheOthers() {
        failure = name -> name.equals("configmaps") ? 403 : 0;

        assertThrows(IOException.class, () -> undelete("configmaps", "deployments.apps"));

        assertEquals(Set.of("/r/deployments.apps"), stored.keySet());
        assertTrue(out.toString().contains("failed    configmaps"), out::toString);
    }

    @Test
    void noWorkloadStartsWithoutItsClaim() {
        failure = name -> name.equals("persistentvolumeclaims") ? 403 : 0;

        assertThrows(
                IOException.class, () -> undelete("persistentvolumeclaims", "statefulsets.apps"));

        assertEquals(Set.of(), stored.keySet());
    }

    @Test
    void volumeThatAnotherClaimHasNowIsLeftAndFailsTheRun() {
        String volume = "{spec: {claimRef: {namespace: %s, name: data, uid: u}}}";
        stored.put("/r/persistentvolumes", FakeHistory.tree(volume.formatted("bank")));
        var steps =
                List.of(
                        step("persistentvolumes", volume.formatted("shop")),
                        step("persistentvolumeclaims", "{}"));

        var failed = assertThrows(IOException.class, () -> undelete(steps));

        assertEquals("the data of a volume is not back", failed.getMessage());
        assertTrue(out.toString().contains("taken     persistentvolumes"), out::toString);
    }

    @Test
    void finishedJobComesBackOnlyWithinItsTimeToLive() throws Exception {
        String job =
                """
                spec: {ttlSecondsAfterFinished: 60}
                status: {conditions: [{type: Complete, status: 'True', lastTransitionTime: '%s'}]}
                """;

        undelete(List.of(step("secrets", "{}"), step("jobs.batch", job.formatted(Instant.EPOCH))));
        assertEquals(Set.of("/r/secrets"), stored.keySet());

        undelete(List.of(step("jobs.batch", job.formatted("2999-01-01T00:00:00Z"))));
        assertEquals(Set.of("/r/secrets", "/r/jobs.batch"), stored.keySet());
    }

    @Test
    void planNamesTheAddonThatHasReplacedAClaim() {
        String claim = "{metadata: {labels: {trireme.io/addon: db}}}";
        stored.put("/api/v1/namespaces/shop/persistentvolumeclaims/data", FakeHistory.tree(claim));
        var steps =
                List.of(
                        step(
                                "persistentvolumes",
                                "{spec: {claimRef: {namespace: shop, name: data}}}"),
                        step("persistentvolumeclaims", claim));

        assertThrows(IOException.class, () -> undelete(steps));

        assertTrue(out.toString().contains("replaced  persistentvolumes"), out::toString);
        assertTrue(
                out.toString().contains("`trireme addon remove db --keep-objects`"), out::toString);
    }

    private static UndeletePlan.Step secretInShop() {
        var object = (ObjectNode) FakeHistory.tree("{metadata: {name: key, uid: key}}");
        return new UndeletePlan.Step(
                "secrets", "shop", "key", "/r/key", object, Map.of(), false, "");
    }

    @Test
    void namespaceWithAnotherUidGetsNothingUnlessThatIsAllowed() throws Exception {
        stored.put("/api/v1/namespaces/shop", FakeHistory.tree("{metadata: {uid: second}}"));

        var refused = assertThrows(IOException.class, () -> undelete(List.of(secretInShop())));

        assertTrue(refused.getMessage().contains("--allow-recreated-namespace"), refused::toString);
        assertEquals(1, stored.size());
        assertFalse(out.toString().contains("create"), out::toString);
        recreated = Undelete.RecreatedNamespace.ALLOW;
        undelete(List.of(secretInShop()));
        assertTrue(stored.containsKey("/r/key"));
    }

    @Test
    void namespaceThatIsCreatedAgainAfterThePreviewGetsNothing() {
        admission =
                _ ->
                        stored.put(
                                "/api/v1/namespaces/shop",
                                FakeHistory.tree("{metadata: {uid: second}}"));

        assertThrows(
                IOException.class,
                () -> undelete(List.of(step("namespaces", "{}"), secretInShop())));

        assertEquals(Set.of("/api/v1/namespaces/shop", "/r/namespaces"), stored.keySet());
    }

    @Test
    void writeWhoseServerFellSilentIsNotSentAgain() {
        var calls = new AtomicInteger();
        failure =
                _ -> {
                    calls.incrementAndGet();
                    throw ApiUnreachableException.outcomeUnknown("connection reset", null);
                };

        var stopped = assertThrows(IOException.class, () -> undelete("secrets", "configmaps"));

        assertTrue(stopped.getMessage().endsWith("run the command again"), stopped::toString);
        assertEquals(1, calls.get());
    }

    @Test
    void requestThatEndedAServerEndsTheSearchOfTheArchives() {
        stored.put("/trireme/v1/status", FakeHistory.tree("{}"));
        HistoryClient.Request<String> request =
                _ -> {
                    throw new ApiClientException(ApiStatus.bare(502, "BadGateway", "no response"));
                };

        assertThrows(
                IOException.class,
                () ->
                        new HistoryClient.Archive("server-2", new Api())
                                .read(request, new ArrayList<>()));
    }

    @Test
    void fieldsThatAdmissionChangedAreNamed() throws Exception {
        admission = object -> object.withObject("/spec/containers/0").put("image", "mirror/i");

        undelete(List.of(step("pods", "{spec: {nodeName: n, containers: [{image: i}]}}")));

        assertTrue(
                out.toString()
                        .contains("admission or a default changed spec.containers[0].image\n"),
                out::toString);
    }

    @Test
    void podsThatChangeTheirTemplateAreCounted() throws Exception {
        undelete(
                List.of(
                        step(
                                "daemonsets.apps",
                                "{status: {currentNumberScheduled: 5, updatedNumberScheduled: 2}}")));

        assertTrue(
                out.toString().contains("3 of its pods ran an earlier template, and 0 will"),
                out::toString);
    }

    @Test
    void statefulSetWithoutTheRevisionOfItsPartitionStartsNoPod() {
        String set =
                """
                spec: {replicas: 3, updateStrategy: {rollingUpdate: {partition: 2}}}
                status: {currentRevision: db-1, updateRevision: db-2, replicas: 3, updatedReplicas: 1}
                """;

        assertThrows(IOException.class, () -> undelete(List.of(step("statefulsets.apps", set))));

        assertEquals(0, stored.get("/r/statefulsets.apps").at("/spec/replicas").asInt());
        assertTrue(out.toString().contains("need the ControllerRevision db-1"), out::toString);
    }
}
