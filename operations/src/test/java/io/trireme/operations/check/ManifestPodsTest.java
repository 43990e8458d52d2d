package io.trireme.operations.check;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.api.podsecurity.PodStandard;
import io.trireme.api.podsecurity.SecurityLevel;
import io.trireme.client.json.ObjectCodec;

import org.junit.jupiter.api.Test;

import java.util.List;

final class ManifestPodsTest {
    @Test
    void workersPodMeetsTheRestrictedStandard() {
        var pod = ProbePod.of("server-0", "worker");

        ManifestPods.restrict(pod);

        assertEquals(
                List.of(),
                new PodStandard(SecurityLevel.RESTRICTED, Integer.MAX_VALUE)
                        .violations(ObjectCodec.toTree(pod)));
    }
}
