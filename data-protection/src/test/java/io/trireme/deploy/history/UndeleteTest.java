package io.trireme.deploy.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiStream;
import io.trireme.client.ApiTransport;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;

/** The order of an undelete's writes when the API fails in between. */
final class UndeleteTest {
    private final Map<String, JsonNode> stored = new LinkedHashMap<>();
    private final StringWriter out = new StringWriter();

    /** Returns the status with which a creation fails, or 0. */
    private Function<String, Integer> failure = _ -> 0;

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
                        List.of(),
                        true);
        var undelete =
                new Undelete(
                        new HistoryClient(new Api()),
                        plan,
                        new PrintWriter(out),
                        Duration.ofMinutes(1));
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
}
