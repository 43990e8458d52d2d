package io.trireme.chaostests.faults;

import static org.awaitility.Awaitility.await;

import io.trireme.chaostests.cluster.Kubectl;

import java.time.Duration;

/** Commands that may be repeated, and are until they succeed: a server may just be lost. */
record PatientKubectl(Kubectl kubectl) {
    private static final Duration LIMIT = Duration.ofMinutes(6);

    /** Of one try: on a crowded machine each object of a manifest may take a second. */
    private static final Duration TRY_LIMIT = Duration.ofMinutes(2);

    PatientKubectl inNamespace(String namespace) {
        return new PatientKubectl(kubectl.inNamespace(namespace));
    }

    void run(String... arguments) {
        apply("", arguments);
    }

    void apply(String manifest) {
        apply(manifest, "apply", "--server-side", "-f", "-");
    }

    private void apply(String input, String... arguments) {
        await().atMost(LIMIT)
                .pollDelay(Duration.ZERO)
                .untilAsserted(() ->
                        kubectl.withLimit(TRY_LIMIT)
                                .runWithInput(input, arguments)
                                .requireSuccess());
    }
}
