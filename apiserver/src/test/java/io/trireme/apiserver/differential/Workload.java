package io.trireme.apiserver.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.awaitility.Awaitility;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * The requests of one seed, in order: creates, and then, once the samples are stored, updates.
 * {@link Random} is used because its sequence is specified.
 *
 * @param density requests of each of the two sorts per 100 fields of a sample
 */
record Workload(long seed, int density) {
    private static final Duration SETTLING_LIMIT = Duration.ofMinutes(1);

    /** Receives the dry runs. */
    interface Checker {
        void check(Request request) throws IOException, InterruptedException;
    }

    /** Stores the same objects in all servers, and hands the dry runs to the checker. */
    void run(List<Server> servers, Checker checker) throws IOException, InterruptedException {
        var environment = new ArrayList<Request>();
        Sample.read("environment.yaml").forEach(sample -> environment.addAll(sample.store()));
        environment.add(TextEdits.storeDefinition());
        store(servers, environment);
        List<Request> texts = TextEdits.requests(new Random(seed), Math.ceilDiv(density, 3));
        for (Server server : servers) {
            Awaitility.await()
                    .atMost(SETTLING_LIMIT)
                    .until(() -> server.send(texts.getFirst()).status() != 404);
        }
        for (Request request : texts) {
            checker.check(request);
        }

        List<Sample> samples = Sample.read("objects.yaml");
        var edits = new ArrayList<ObjectEdits>();
        for (Sample sample : samples) {
            edits.add(new ObjectEdits(sample, new Random(seed ^ sample.path().hashCode())));
            for (int i = count(edits.getLast()); i > 0; i--) {
                checker.check(edits.getLast().create());
            }
        }
        store(servers, samples.stream().flatMap(sample -> sample.store().stream()).toList());
        for (ObjectEdits edit : edits) {
            for (int i = count(edit); i > 0; i--) {
                checker.check(edit.update());
            }
        }
        for (Sample sample : samples) {
            checker.check(
                    new Request(
                            "PATCH",
                            sample.path(),
                            true,
                            "{\"metadata\": {\"finalizers\": [\"a.b\"]}}"));
        }
    }

    private int count(ObjectEdits edits) {
        return Math.ceilDiv(edits.size() * density, 100);
    }

    static void store(List<Server> servers, List<Request> requests)
            throws IOException, InterruptedException {
        for (Server server : servers) {
            for (Request request : requests) {
                Response response = server.send(request);
                assertEquals(2, response.status() / 100, request + "\n" + response.body());
                server.awaitCaches();
            }
        }
    }
}
