package io.trireme.apiserver.differential;

import tools.jackson.databind.JsonNode;

import java.util.List;
import java.util.Optional;

/**
 * The first step at which two runs of a sequence differ. Later steps start from different objects,
 * and cannot be compared.
 */
record Divergence(int index, StepResult reference, StepResult own, List<String> lines) {
    private static final JsonNode ACCEPTED = Resources.yaml("accepted.yaml").get("divergences");

    static Optional<Divergence> find(List<StepResult> reference, List<StepResult> own) {
        for (int i = 0; i < reference.size(); i++) {
            var lines = own.get(i).differences(reference.get(i));
            if (!lines.isEmpty()) {
                return Optional.of(new Divergence(i, reference.get(i), own.get(i), lines));
            }
        }
        return Optional.empty();
    }

    /** The reason that {@code accepted.yaml} gives for it. */
    Optional<String> findReason() {
        return ACCEPTED.valueStream()
                .filter(this::matches)
                .findFirst()
                .map(entry -> entry.get("reason").asString());
    }

    private boolean matches(JsonNode entry) {
        return own.response().status() != 500
                && Findings.finds(entry, "step", own.step() + " on " + reference.before())
                && Findings.finds(entry, "response", reference.response().body())
                && lines.stream().allMatch(line -> Findings.finds(entry, "lines", line));
    }

    @Override
    public String toString() {
        return "step "
                + index
                + ": "
                + own.step()
                + "\n    on "
                + reference.before()
                + "\n    "
                + String.join("\n    ", lines);
    }
}
