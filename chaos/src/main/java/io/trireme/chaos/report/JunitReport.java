package io.trireme.chaos.report;

import static io.trireme.chaos.report.Text.seconds;

import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.StringJoiner;

/** {@code junit.xml}: one test case for each scenario. One that was not run is skipped. */
final class JunitReport {
    private static final String SUITE = "trireme.chaos";

    private final Markup xml = new Markup("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n");

    private JunitReport() {}

    static String render(RunResult run) {
        var report = new JunitReport();
        report.xml.element("testsuites", () -> report.suite(run));
        return report.xml.toString();
    }

    private void suite(RunResult run) {
        var started =
                LocalDateTime.ofInstant(run.started(), ZoneOffset.UTC)
                        .truncatedTo(ChronoUnit.SECONDS);
        xml.element(
                "testsuite",
                () -> {
                    xml.element("properties", () -> properties(run));
                    run.scenarios().forEach(this::testCase);
                },
                "name",
                SUITE,
                "tests",
                run.scenarios().size(),
                "failures",
                run.count(Verdict.FAILED),
                "errors",
                0,
                "skipped",
                run.count(Verdict.NOT_RUN),
                "time",
                seconds(run.duration()),
                "timestamp",
                DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(started));
    }

    private void properties(RunResult run) {
        property("seed", run.seed());
        property("command", run.command());
        property("target", run.target());
        run.levelReached().ifPresent(level -> property("levelReached", level));
    }

    private void property(String name, Object value) {
        xml.empty("property", "name", name, "value", value);
    }

    private void testCase(ScenarioResult scenario) {
        xml.trusted("\n")
                .element(
                        "testcase",
                        () -> {
                            switch (scenario.verdict()) {
                                case PASSED -> {}
                                case FAILED ->
                                        xml.leaf(
                                                "failure",
                                                findings(scenario),
                                                "message",
                                                scenario.reason());
                                case NOT_RUN -> xml.empty("skipped", "message", scenario.reason());
                            }
                            xml.leaf("system-out", output(scenario));
                        },
                        "classname",
                        SUITE,
                        "name",
                        scenario.name(),
                        "time",
                        seconds(scenario.duration()));
    }

    private static String findings(ScenarioResult scenario) {
        var lines = new StringJoiner("\n").add(scenario.reason());
        for (CheckResult check : scenario.checks()) {
            check.findings().forEach(finding -> lines.add(check.name() + ": " + finding));
        }
        return lines.toString();
    }

    private static String output(ScenarioResult scenario) {
        var lines = new StringJoiner("\n").add(scenario.description());
        scenario.notes().forEach(lines::add);
        for (FaultResult fault : scenario.faults()) {
            var facts = new ArrayList<String>();
            if (!fault.server().isEmpty()) {
                facts.add(fault.server());
            }
            for (Measured function : Measured.values()) {
                if (fault.outages().containsKey(function)) {
                    facts.add(Text.id(function) + " " + Text.outage(fault.outages().get(function)));
                }
            }
            lines.add(
                    "%s (%s): %s"
                            .formatted(
                                    fault.description(),
                                    Text.id(fault.kind()),
                                    String.join(", ", facts)));
        }
        return lines.toString();
    }
}
