package io.trireme.chaos.report;

import io.trireme.chaos.life.plan.Pair;
import io.trireme.chaos.life.plan.StepType;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The matrix of a life's pairs, and the bars that show when the steps of a round overlapped. */
record LifeTables(Markup html, LifeSummary life) {
    void writeMatrix() {
        html.leaf("h2", life.coverage())
                .leaf(
                        "p",
                        "A number counts the rounds in which both steps had their effect at the same time. A dot marks a pair of an earlier life.",
                        "class",
                        "muted")
                .element(
                        "div",
                        () -> html.element("table", this::rows, "class", "pairs"),
                        "class",
                        "scroll");
        life.leftOut()
                .forEach((step, needs) ->
                        html.leaf(
                                "p",
                                step + " was left out: it needs " + needs + ".",
                                "class",
                                "muted"));
    }

    private void rows() {
        List<StepType> columns = life.steps().stream().filter(type -> !type.isOperation()).toList();
        html.element(
                "tr",
                () -> {
                    html.leaf("td", "");
                    columns.forEach(column -> html.leaf("th", column.name(), "scope", "col"));
                });
        for (StepType row : life.steps().stream().filter(StepType::isOperation).toList()) {
            html.element(
                    "tr",
                    () -> {
                        html.leaf("th", row.name(), "scope", "row");
                        columns.forEach(column -> cell(row, column));
                    });
        }
    }

    private void cell(StepType operation, StepType disturbance) {
        var pair = new Pair(operation.name(), disturbance.name());
        int rounds = life.pairs().count(pair);
        Optional<String> conflict = operation.findConflict(disturbance);
        if (conflict.isPresent()) {
            html.leaf("td", "–", "title", conflict.get());
        } else if (rounds > 0) {
            html.leaf("td", Integer.toString(rounds), "title", pair, "class", "passed");
        } else {
            html.leaf("td", life.earlier().count(pair) > 0 ? "•" : "", "title", pair);
        }
    }

    /**
     * @param firstNumber the number that the chart gives to the round's first step
     */
    void writeSteps(ScenarioResult round, int firstNumber) {
        double length = Text.seconds(SampleBuckets.of(round).length());
        html.element(
                "div",
                () -> {
                    for (int i = 0; i < round.faults().size(); i++) {
                        bar(round.faults().get(i), firstNumber + i, length);
                    }
                },
                "class",
                "plot");
    }

    private void bar(FaultResult step, int number, double length) {
        Duration lasted = step.end().minus(step.start());
        html.leaf(
                        "span",
                        "%d. %s %s (%s)"
                                .formatted(
                                        number,
                                        step.description(),
                                        step.server(),
                                        Text.duration(lasted)))
                .element(
                        "svg",
                        () ->
                                html.empty(
                                        "rect",
                                        "x",
                                        Text.percent(Text.seconds(step.start()) / length),
                                        "width",
                                        Text.percent(Text.seconds(lasted) / length),
                                        "height",
                                        "100%"),
                        "class",
                        "bar " + Text.id(step.kind()));
    }
}
