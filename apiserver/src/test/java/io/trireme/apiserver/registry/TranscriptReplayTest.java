package io.trireme.apiserver.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trireme.api.NeedsRecordings;
import io.trireme.api.Recordings;
import io.trireme.store.memory.InMemoryStore;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;

/**
 * Replays what was recorded from a real Kubernetes server and holds the answers against each other.
 * The recordings are outside the repository (see docs/development/testing.md); without them it is
 * skipped. What differs is listed with its reason in {@code known-differences/}; {@code
 * -Dreplay.show=crud} (or {@code all}) prints the differences, {@code -Dgolden.rewrite} takes out
 * of the lists what became equal and rewrites docs/development/recorded-responses.md. One topic
 * goes over a socket, the others do with {@code -Dreplay.wire}.
 */
final class TranscriptReplayTest {
    /** Most of it is about HTTP. */
    private static final String ON_WIRE = "negotiation-and-errors";

    private static final ConformancePage PAGE = new ConformancePage("TranscriptReplayTest");

    /** The slow ones first, since they run beside each other. */
    static final List<String> TOPICS =
            List.of(
                    "crd",
                    "crud",
                    "preconditions",
                    "patches",
                    "watch",
                    "lists",
                    "generate-name",
                    "dry-run",
                    "defaults",
                    "deletion",
                    "field-validation",
                    "put-creates",
                    "subresources",
                    "server-side-apply",
                    "expired",
                    "authn-authz",
                    "negotiation-and-errors",
                    "validation",
                    "admission",
                    "admission-policy",
                    "pod-security",
                    "webhooks-and-apiservices",
                    "allow-privileged-off");

    /** Each over a registry of its own, at once with others, since some wait for watches to end. */
    @Execution(ExecutionMode.CONCURRENT)
    @NeedsRecordings
    @ParameterizedTest
    @FieldSource("TOPICS")
    void answersDifferForKnownReasonsOnly(String topic) throws Exception {
        var transcript = Transcript.ofTopic(topic);
        var differences = KnownDifferences.read(topic);
        var outcomes = new LinkedHashMap<String, ReplayOutcome>();
        boolean wire = topic.equals(ON_WIRE) || System.getProperty("replay.wire") != null;
        var registry = wire ? registry(topic).overWire() : registry(topic);
        try (var replay = new TranscriptReplay(topic, registry, differences)) {
            for (var exchange : transcript.exchanges()) {
                var outcome = replay.run(exchange);
                outcomes.put(exchange.title(), outcome);
                show(topic, exchange, outcome);
            }
        }
        differences.judge(topic, outcomes);
    }

    private static TestRegistry registry(String topic) {
        return switch (topic) {
            case "authn-authz",
                    "negotiation-and-errors",
                    "subresources",
                    "webhooks-and-apiservices" ->
                    TestRegistry.withBootstrapRoles();
            case "allow-privileged-off" ->
                    TestRegistry.over(
                            new InMemoryStore(),
                            RegistryConfig.defaults().withAllowPrivileged(false));
            case String _ -> TestRegistry.open();
        };
    }

    private static void show(String topic, Transcript.Exchange exchange, ReplayOutcome outcome) {
        String shown = System.getProperty("replay.show", "");
        if (outcome instanceof ReplayOutcome.Equal
                || !(shown.equals("all") || shown.equals(topic))) {
            return;
        }
        System.out.println(
                topic
                        + " "
                        + exchange.title()
                        + " "
                        + exchange.method()
                        + " "
                        + exchange.target()
                        + "\n    "
                        + outcome);
    }

    @NeedsRecordings
    @Test
    void conformancePageTellsEveryDifference() throws IOException {
        assumeTrue(!KnownDifferences.REWRITE, "the page is written at the end");
        assertEquals(PAGE.expected(ConformancePage.transcripts(TOPICS)), PAGE.actual());
    }

    @AfterAll
    static void writeConformancePage() throws IOException {
        if (KnownDifferences.REWRITE && Recordings.arePresent()) {
            PAGE.write(ConformancePage.transcripts(TOPICS));
        }
    }
}
