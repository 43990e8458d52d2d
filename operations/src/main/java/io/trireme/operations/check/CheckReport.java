package io.trireme.operations.check;

import io.trireme.operations.status.StatusTable;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/** The result of a run. Scripts read it as JSON, so fields may be added but not renamed. */
public record CheckReport(boolean passed, List<NodeReport> nodes) {
    /** The result of one check on one node. */
    public enum Result {
        passed,
        failed,
        skipped
    }

    /** One row of the table. */
    public record NodeReport(String name, Map<Check, Result> checks, List<Failure> failures) {}

    /** A failed check, with its likely cause. */
    public record Failure(Check check, String observed, String cause, String remedy) {}

    static CheckReport of(List<NodeReport> nodes) {
        return new CheckReport(nodes.stream().allMatch(node -> node.failures().isEmpty()), nodes);
    }

    /** The table, the failures and a last line with the result. */
    public String text() {
        var text = new StringBuilder(table());
        for (NodeReport node : nodes) {
            for (Failure failure : node.failures()) {
                text.append(
                        "\n%s: %s failed: %s\n  likely cause: %s\n  remedy: %s\n"
                                .formatted(
                                        node.name(),
                                        failure.check().id(),
                                        failure.observed(),
                                        failure.cause(),
                                        failure.remedy()));
            }
        }
        long failed = nodes.stream().filter(node -> !node.failures().isEmpty()).count();
        return text
                + (passed
                        ? "\nNo check failed."
                        : "\nNodes with failures: %d of %d.".formatted(failed, nodes.size()));
    }

    private String table() {
        var rows = new ArrayList<List<String>>();
        rows.add(row("NODE", check -> check.id().toUpperCase(Locale.ROOT)));
        nodes.forEach(node -> rows.add(row(node.name(), check -> cell(node.checks().get(check)))));
        return StatusTable.table(rows);
    }

    private static List<String> row(String first, Function<Check, String> cell) {
        return Stream.concat(Stream.of(first), Stream.of(Check.values()).map(cell)).toList();
    }

    private static String cell(Result result) {
        return switch (result) {
            case passed -> "ok";
            case failed -> "FAIL";
            case skipped -> "-";
        };
    }
}
