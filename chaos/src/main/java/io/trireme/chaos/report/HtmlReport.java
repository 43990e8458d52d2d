package io.trireme.chaos.report;

import static io.trireme.chaos.report.Text.id;
import static io.trireme.chaos.report.Text.label;

import io.trireme.api.text.Sha256;

import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.List;

/** {@code index.html}: one page without scripts, whose policy allows only its own style sheet. */
final class HtmlReport {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm 'UTC'").withZone(ZoneOffset.UTC);

    /** A broken store can violate a check thousands of times; report.json has all findings. */
    private static final int FINDINGS_MAX = 20;

    private final Markup html = new Markup("<!DOCTYPE html>\n");
    private final RunResult run;
    private final OutageTable outages;

    private HtmlReport(RunResult run) {
        this.run = run;
        this.outages = new OutageTable(html, run.scenarios());
    }

    static String render(RunResult run, String styleSheet) {
        var report = new HtmlReport(run);
        Markup html = report.html;
        html.element(
                "html",
                () ->
                        html.element("head", () -> report.head(styleSheet))
                                .element("body", report::body),
                "lang",
                "en");
        return html.toString();
    }

    /** The fragment that links to a scenario. A name would need escaping and may be repeated. */
    static String anchor(int scenarioIndex) {
        return "scenario-" + (scenarioIndex + 1);
    }

    private void head(String styleSheet) {
        String policy =
                "default-src 'none'; style-src 'sha256-%s'; base-uri 'none'; form-action 'none'"
                        .formatted(Base64.getEncoder().encodeToString(Sha256.of(styleSheet)));
        html.empty("meta", "charset", "utf-8")
                .empty("meta", "http-equiv", "Content-Security-Policy", "content", policy)
                .empty("meta", "name", "viewport", "content", "width=device-width, initial-scale=1")
                .leaf("title", label(run.verdict()) + " · Trireme chaos report")
                .element("style", () -> html.trusted(styleSheet));
    }

    private void body() {
        String facts =
                String.join(
                        " · ",
                        run.target(),
                        TIME.format(run.started()),
                        Text.duration(run.duration()),
                        "seed " + run.seed());
        html.element(
                "header",
                () -> html.leaf("b", "Trireme chaos report").leaf("span", facts, "class", "muted"));
        html.element("main", this::sections);
    }

    private void sections() {
        html.element("section", this::summary, "id", "summary");
        if (run.life().isPresent()) {
            html.element("section", new LifeTables(html, run.life().get())::writeMatrix);
        } else if (run.scenarios().stream().anyMatch(scenario -> !scenario.faults().isEmpty())) {
            html.element("section", outages::writeAll);
        }
        for (int i = 0; i < run.scenarios().size(); i++) {
            int index = i;
            html.trusted("\n").element("section", () -> scenario(index), "id", anchor(index));
        }
        html.element(
                "section",
                () ->
                        html.leaf("h2", "Repeat this run")
                                .leaf(
                                        "p",
                                        "The seed is %d. It fixes the run's random choices, but not its timing."
                                                .formatted(run.seed()))
                                .leaf("pre", run.command()));
        run.life()
                .ifPresent(life ->
                        html.element(
                                "section",
                                () ->
                                        html.leaf("h2", "The plan")
                                                .leaf("pre", life.plan().toString())));
    }

    private void summary() {
        String tally =
                "%d passed, %d failed, %d not run"
                        .formatted(
                                run.count(Verdict.PASSED),
                                run.count(Verdict.FAILED),
                                run.count(Verdict.NOT_RUN));
        title("h1", run.conclusion(), run.verdict(), tally);
        if (run.life().isEmpty()) {
            html.element("ol", this::levels, "class", "levels");
        }
        int next = run.levelReached().orElse(-1) + 1;
        if (run.verdictOf(next) != Verdict.FAILED) {
            run.nextLevel().ifPresent(text -> reason(Verdict.NOT_RUN, text));
        }
        for (ScenarioResult scenario : run.scenarios()) {
            if (scenario.verdict() == Verdict.FAILED) {
                reason(Verdict.FAILED, scenario.name() + " failed: " + scenario.reason());
            }
        }
        counts(
                run.scenarios().stream()
                        .map(ScenarioResult::operations)
                        .reduce(Operations.NONE, Operations::plus));
    }

    private void levels() {
        for (int i = 0; i <= Levels.HIGHEST; i++) {
            int level = i;
            Verdict verdict = run.verdictOf(level);
            html.element(
                    "li",
                    () ->
                            html.leaf("b", "Level " + level)
                                    .leaf("span", "Survives " + Levels.SURVIVES.get(level))
                                    .leaf("span", label(verdict), "class", "result"),
                    "class",
                    id(verdict));
        }
    }

    private void scenario(int index) {
        ScenarioResult scenario = run.scenarios().get(index);
        String level =
                scenario.level().isPresent() ? "Level " + scenario.level().getAsInt() + " · " : "";
        String took = scenario.duration().isZero() ? "" : Text.duration(scenario.duration());
        title("h2", level + scenario.name(), scenario.verdict(), took);
        html.leaf("p", scenario.description());
        if (!scenario.reason().isEmpty()) {
            reason(scenario.verdict(), scenario.reason());
        }
        if (!scenario.notes().isEmpty()) {
            html.element(
                    "ul",
                    () -> scenario.notes().forEach(note -> html.leaf("li", note)),
                    "class",
                    "notes");
        }
        if (!scenario.samples().isEmpty()) {
            new Chart(html, scenario, outages.firstNumber(index)).write();
        }
        if (run.life().isPresent()) {
            new LifeTables(html, run.life().get()).writeSteps(scenario, outages.firstNumber(index));
        } else if (!scenario.faults().isEmpty()) {
            outages.writeScenario(index);
        }
        counts(scenario.operations());
        if (!scenario.checks().isEmpty()) {
            html.element(
                    "table",
                    () ->
                            scenario.checks()
                                    .forEach(check -> html.element("tr", () -> check(check))),
                    "class",
                    "checks");
        }
    }

    private void check(CheckResult check) {
        html.leaf("th", check.name(), "scope", "row")
                .element(
                        "td",
                        () -> {
                            html.text(check.summary());
                            if (!check.findings().isEmpty()) {
                                html.element("ul", () -> findings(check.findings()));
                            }
                        })
                .element("td", () -> badge(check.verdict()));
    }

    private void findings(List<String> findings) {
        findings.stream().limit(FINDINGS_MAX).forEach(finding -> html.leaf("li", finding));
        if (findings.size() > FINDINGS_MAX) {
            html.leaf("li", Text.count(findings.size() - FINDINGS_MAX) + " more in report.json");
        }
    }

    private void counts(Operations operations) {
        if (operations.equals(Operations.NONE)) {
            return;
        }
        html.element(
                "dl",
                () -> {
                    count("Acknowledged writes", operations.acknowledged(), "");
                    count(
                            "Lost writes",
                            operations.lost(),
                            operations.lost() == 0 ? "passed" : "failed");
                    count("Rejected writes", operations.rejected(), "");
                    count("Unknown outcome", operations.unknown(), "");
                    count("Reads", operations.reads(), "");
                    count(
                            "Stale reads",
                            operations.stale(),
                            operations.stale() == 0 ? "passed" : "failed");
                },
                "class",
                "counts");
    }

    private void count(String name, long number, String tone) {
        html.element(
                "div", () -> html.leaf("dt", name).leaf("dd", Text.count(number), "class", tone));
    }

    private void title(String heading, String text, Verdict verdict, String aside) {
        html.element(
                "div",
                () -> {
                    html.leaf(heading, text);
                    badge(verdict);
                    html.leaf("span", aside, "class", "muted");
                },
                "class",
                "title");
    }

    private void badge(Verdict verdict) {
        html.leaf("span", label(verdict), "class", "badge " + id(verdict));
    }

    private void reason(Verdict verdict, String text) {
        html.leaf("p", text, "class", "reason " + id(verdict));
    }
}
