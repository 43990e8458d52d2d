package io.trireme.apiserver.differential;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;

import org.awaitility.Awaitility;

import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The writes of several field managers to one object. */
record Sequence(List<Step> steps) {
    /** Stores the objects that sequences refer to. */
    static void prepare(Server server) throws IOException, InterruptedException {
        var samples = new ArrayList<>(Sample.read("environment.yaml"));
        samples.add(Sample.of(Resources.yaml("sequences.yaml").get("definition")));
        Workload.store(
                List.of(server),
                samples.stream().flatMap(sample -> sample.store().stream()).toList());
        for (String plural : List.of("widgets", "gadgets")) {
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> get(server, "/apis/example.org/v1/" + plural).status() == 200);
        }
    }

    /** Sends the steps, and then removes the object. */
    List<StepResult> run(Server server) throws IOException, InterruptedException {
        var results = new ArrayList<StepResult>();
        ObjectNode live = JsonNodeFactory.instance.objectNode();
        for (Step step : steps) {
            Response response = server.send(step.request(live));
            ObjectNode before = live;
            if (response.status() / 100 == 2) {
                boolean showsObject =
                        step.verb() != Step.Verb.DELETE
                                && !step.subresource().equals("/scale")
                                && !live.path("metadata").has("deletionTimestamp");
                Response shown = showsObject ? response : get(server, step.path());
                live =
                        shown.status() == 404
                                ? live.objectNode()
                                : (ObjectNode) Json.parse(shown.body().getBytes(UTF_8));
            }
            results.add(new StepResult(step, response, before, live));
        }
        String path = steps.getFirst().path();
        if (live.path("metadata").has("finalizers")) {
            server.send(new Request("PATCH", path, false, "{\"metadata\":{\"finalizers\":null}}"));
        }
        server.send(new Request("DELETE", path, false, "{\"propagationPolicy\":\"Background\"}"));
        // A quota or a limit range must not affect the next sequence.
        server.awaitCaches();
        return results;
    }

    private static Response get(Server server, String path)
            throws IOException, InterruptedException {
        return server.send(new Request("GET", path, false, ""));
    }
}
