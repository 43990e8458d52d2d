package io.trireme.chaos.report;

import static io.trireme.chaos.report.Text.clean;
import static io.trireme.chaos.report.Text.id;
import static io.trireme.chaos.report.Text.seconds;

import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;

/** {@code report.json}. Scripts read it, so fields may be added but not renamed. */
final class JsonReport {
    private JsonReport() {}

    static String render(RunResult run) {
        ObjectNode json = JsonMapper.shared().createObjectNode();
        json.put("verdict", id(run.verdict()))
                .put("levelReached", orNull(run.levelReached()))
                .put("nextLevel", run.nextLevel().map(Text::clean).orElse(null))
                // A string, because many readers of JSON round numbers above 2^53.
                .put("seed", Long.toString(run.seed()))
                .put("command", clean(run.command()))
                .put("target", clean(run.target()))
                .put("started", run.started().toString())
                .put("durationSeconds", seconds(run.duration()));
        run.life().ifPresent(life -> life.write(json.putObject("life")));
        ArrayNode scenarios = json.putArray("scenarios");
        run.scenarios().forEach(scenario -> scenario(scenarios.addObject(), scenario));
        return json.toPrettyString() + "\n";
    }

    private static void scenario(ObjectNode json, ScenarioResult scenario) {
        json.put("name", clean(scenario.name()))
                .put("level", orNull(scenario.level()))
                .put("description", clean(scenario.description()))
                .put("verdict", id(scenario.verdict()))
                .put("reason", clean(scenario.reason()))
                .put("durationSeconds", seconds(scenario.duration()));
        texts(json.putArray("notes"), scenario.notes());
        ArrayNode faults = json.putArray("faults");
        scenario.faults().forEach(fault -> fault(faults.addObject(), fault));
        Operations operations = scenario.operations();
        json.putObject("operations")
                .put("acknowledged", operations.acknowledged())
                .put("rejected", operations.rejected())
                .put("unknown", operations.unknown())
                .put("reads", operations.reads())
                .put("lost", operations.lost())
                .put("stale", operations.stale());
        ArrayNode checks = json.putArray("checks");
        for (CheckResult check : scenario.checks()) {
            ObjectNode entry =
                    checks.addObject()
                            .put("name", clean(check.name()))
                            .put("verdict", id(check.verdict()))
                            .put("summary", clean(check.summary()));
            texts(entry.putArray("findings"), check.findings());
        }
        timeline(json.putObject("timeline"), SampleBuckets.of(scenario));
    }

    private static void fault(ObjectNode json, FaultResult fault) {
        json.put("kind", id(fault.kind()))
                .put("description", clean(fault.description()))
                .put("server", clean(fault.server()))
                .put("startSeconds", seconds(fault.start()))
                .put("endSeconds", seconds(fault.end()));
        ObjectNode outages = json.putObject("outages");
        for (Measured function : Measured.values()) {
            Outage outage = fault.outages().get(function);
            if (outage == null) {
                outages.putNull(id(function));
            } else {
                outages.putObject(id(function))
                        .put("seconds", seconds(outage.length()))
                        .put("recovered", outage.recovered());
            }
        }
    }

    private static void timeline(ObjectNode json, SampleBuckets timeline) {
        ArrayNode buckets = json.put("stepSeconds", seconds(timeline.step())).putArray("buckets");
        for (SampleBuckets.Bucket bucket : timeline.buckets()) {
            buckets.addObject()
                    .put("of", id(bucket.of()))
                    .put("startSeconds", seconds(bucket.start()))
                    .put("ok", bucket.ok())
                    .put("failed", bucket.failed())
                    .put("unknown", bucket.unknown())
                    .put("medianMillis", bucket.ok() == 0 ? null : millis(bucket.median()))
                    .put("maxMillis", bucket.ok() == 0 ? null : millis(bucket.max()));
        }
    }

    private static Double millis(Duration duration) {
        return Math.round(duration.toNanos() / 1e3) / 1e3;
    }

    private static void texts(ArrayNode json, List<String> texts) {
        texts.forEach(text -> json.add(clean(text)));
    }

    private static Integer orNull(OptionalInt number) {
        return number.isPresent() ? number.getAsInt() : null;
    }
}
