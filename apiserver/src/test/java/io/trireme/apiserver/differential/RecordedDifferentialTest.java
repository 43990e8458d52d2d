package io.trireme.apiserver.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

/**
 * After a change to the generator or its data, record again with {@link DifferentialIT} and {@code
 * -Dgolden.rewrite}.
 */
class RecordedDifferentialTest {
    @Test
    void dryRunsGetTheRecordedResponses() throws Exception {
        var recorded = Digests.read(Digests.DRY_RUNS).iterator();
        var differing = new ArrayList<String>();
        try (var trireme = new TriremeServer()) {
            Digests.WORKLOAD.run(
                    List.of(trireme),
                    request -> {
                        Response response = trireme.send(request);
                        String expected = recorded.next();
                        if (response.status() == 500
                                || (!expected.equals(Digests.SKIPPED)
                                        && !expected.equals(Digests.of(request, response)))) {
                            differing.add(request + "\n    " + response);
                        }
                    });
        }
        assertEquals(
                "",
                String.join("\n", differing),
                "DifferentialIT shows what Kubernetes responds instead");
        assertFalse(recorded.hasNext(), "fewer requests were generated than recorded");
    }
}
