package io.trireme.chaos.report;

import static io.trireme.chaos.report.Text.id;
import static io.trireme.chaos.report.Text.label;

import java.util.ArrayList;
import java.util.List;

/** The tables of faults and their outages. Faults are numbered through the whole run. */
final class OutageTable {
    private record Row(int number, int scenario, FaultResult fault) {}

    private final Markup html;
    private final List<ScenarioResult> scenarios;
    private final List<Row> rows = new ArrayList<>();
    private final long longestMillis;

    OutageTable(Markup html, List<ScenarioResult> scenarios) {
        this.html = html;
        this.scenarios = scenarios;
        for (int i = 0; i < scenarios.size(); i++) {
            for (FaultResult fault : scenarios.get(i).faults()) {
                rows.add(new Row(rows.size() + 1, i, fault));
            }
        }
        longestMillis =
                rows.stream()
                        .flatMap(row -> row.fault().outages().values().stream())
                        .mapToLong(outage -> outage.length().toMillis())
                        .reduce(1, Math::max);
    }

    /** The number of a scenario's first fault. */
    int firstNumber(int scenario) {
        return 1 + (int) rows.stream().filter(row -> row.scenario() < scenario).count();
    }

    /** Writes the faults of the whole run, grouped by kind. */
    void writeAll() {
        html.leaf("h2", "Outage of each fault");
        table(() -> {
            for (FaultResult.Kind kind : FaultResult.Kind.values()) {
                group(kind, rows.stream().filter(row -> row.fault().kind() == kind).toList());
            }
        });
        html.leaf(
                "p",
                "An outage is the longest time without a success; the application's lasts until its last failed request. A dash means not measured.",
                "class",
                "muted");
    }

    void writeScenario(int scenario) {
        List<Row> own = rows.stream().filter(row -> row.scenario() == scenario).toList();
        table(() ->
                html.element(
                        "tbody",
                        () ->
                                own.forEach(
                                        row -> row(row, () -> html.text(id(row.fault().kind()))))));
    }

    private void table(Runnable body) {
        Runnable headings =
                () -> {
                    html.leaf("th", "Fault", "scope", "col");
                    for (Measured function : Measured.values()) {
                        html.leaf("th", label(function), "scope", "col");
                    }
                };
        Runnable content =
                () -> {
                    html.element("thead", () -> html.element("tr", headings));
                    body.run();
                };
        html.element(
                "div", () -> html.element("table", content, "class", "outages"), "class", "scroll");
    }

    private void group(FaultResult.Kind kind, List<Row> members) {
        if (members.isEmpty()) {
            return;
        }
        String meaning =
                switch (kind) {
                    case KILL -> "a process dies, and its connections close at once";
                    case SILENCE -> "a machine stops responding, and only timeouts reveal it";
                    case DEGRADATION -> "a server runs on with a failing disk or link";
                    case MAINTENANCE -> "an operator follows a documented procedure";
                };
        Runnable heading =
                () -> html.text(label(kind)).leaf("span", " · " + meaning, "class", "muted");
        int columns = Measured.values().length + 1;
        html.element(
                "tbody",
                () -> {
                    html.element(
                            "tr",
                            () ->
                                    html.element(
                                            "th",
                                            heading,
                                            "scope",
                                            "rowgroup",
                                            "colspan",
                                            columns));
                    members.forEach(row -> row(row, () -> link(row.scenario())));
                },
                "class",
                id(kind));
    }

    private void link(int scenario) {
        html.leaf("a", scenarios.get(scenario).name(), "href", "#" + HtmlReport.anchor(scenario));
    }

    private void row(Row row, Runnable context) {
        FaultResult fault = row.fault();
        Runnable details =
                () -> {
                    html.text(fault.server().isEmpty() ? " · " : " · " + fault.server() + " · ");
                    context.run();
                };
        Runnable name =
                () ->
                        html.leaf("b", row.number() + ". ")
                                .text(fault.description())
                                .element("span", details, "class", "muted");
        html.element(
                "tr",
                () -> {
                    html.element("th", name, "scope", "row");
                    for (Measured function : Measured.values()) {
                        cell(fault.outages().get(function));
                    }
                },
                "class",
                id(fault.kind()));
    }

    private void cell(Outage outage) {
        if (outage == null) {
            html.leaf("td", "–", "class", "muted");
            return;
        }
        String width = Text.percent((double) outage.length().toMillis() / longestMillis);
        Runnable bar = () -> html.empty("rect", "width", width, "height", 3);
        html.element(
                "td",
                () ->
                        html.text(Text.outage(outage))
                                .element("svg", bar, "class", "bar", "aria-hidden", true),
                "class",
                outage.recovered() ? "" : "failed");
    }
}
