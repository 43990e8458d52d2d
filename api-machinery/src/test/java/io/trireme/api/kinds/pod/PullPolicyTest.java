package io.trireme.api.kinds.pod;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PullPolicyTest {
    @ParameterizedTest
    @CsvSource({
        "web, Always",
        "web:latest, Always",
        "example.test:5000/web, Always",
        "web:latest@DIGEST, Always",
        "web:1, IfNotPresent",
        "web:latest2, IfNotPresent",
        "web@DIGEST, IfNotPresent"
    })
    void onlyTheLatestImageIsAlwaysPulled(String image, String policy) {
        assertEquals(policy, PullPolicy.of(image.replace("DIGEST", "sha256:" + "0".repeat(64))));
    }
}
