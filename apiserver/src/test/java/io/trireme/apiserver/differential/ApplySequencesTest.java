package io.trireme.apiserver.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;

import java.util.List;

/**
 * After a change to the generator or its data, record again with {@link ApplySequencesIT} and
 * {@code -Dgolden.rewrite}.
 */
class ApplySequencesTest {
    @Test
    void sequencesLeaveTheRecordedObjectsAndOwners() throws Exception {
        var recorded = Digests.read(Digests.SEQUENCES).iterator();
        try (var trireme = new TriremeServer()) {
            Sequence.prepare(trireme);
            for (int seed = 0; seed < Digests.SEQUENCE_COUNT; seed++) {
                for (StepResult result : SequenceGenerator.generate(seed).run(trireme)) {
                    checkProperties(result);
                    String expected = recorded.next();
                    if (!expected.equals(Digests.SKIPPED)) {
                        assertEquals(expected, Digests.of(result.findings()), result::toString);
                    }
                }
            }
        }
        assertFalse(recorded.hasNext(), "fewer steps were generated than recorded");
    }

    /** These hold whatever Kubernetes does, so they also cover the steps without a digest. */
    private static void checkProperties(StepResult result) {
        Step step = result.step();
        int status = result.response().status();
        assertNotEquals(500, status, result::toString);
        assertFalse(step.isApply() && status == 400, result::toString);
        assertFalse(step.verb() == Step.Verb.FORCED_APPLY && status == 409, result::toString);
        if (step.isApply()
                && step.subresource().isEmpty()
                && result.succeeded()
                && !result.after().isEmpty()) {
            for (String key : List.of("k", "l")) {
                checkAppliedEntry(result, "labels", key);
                checkAppliedEntry(result, "annotations", key);
            }
        }
    }

    /**
     * An applied entry is set and owned. An omitted one is removed unless another manager owns it.
     */
    private static void checkAppliedEntry(StepResult result, String map, String key) {
        String path = "/metadata/" + map + "/" + key;
        String applier = result.step().manager() + "/Apply/";
        JsonNode applied = result.step().body().at(path);
        JsonNode actual = result.after().at(path);
        List<String> earlier = owners(result.before(), map, key);
        assertEquals(
                !applied.isMissingNode(),
                owners(result.after(), map, key).contains(applier),
                result::toString);
        if (!applied.isMissingNode()) {
            assertEquals(
                    applied.isNull() ? "" : applied.asString(),
                    actual.stringValue(),
                    result::toString);
        } else if (earlier.equals(List.of(applier))) {
            assertTrue(actual.isMissingNode(), result::toString);
        } else if (!earlier.isEmpty()) {
            assertEquals(result.before().at(path), actual, result::toString);
        }
    }

    private static List<String> owners(JsonNode object, String map, String key) {
        return object.at("/metadata/managedFields")
                .valueStream()
                .filter(entry -> entry.at("/fieldsV1/f:metadata/f:" + map).has("f:" + key))
                .map(entry ->
                        String.join(
                                "/",
                                entry.path("manager").asString(),
                                entry.path("operation").asString(),
                                entry.path("subresource").asString("")))
                .toList();
    }
}
