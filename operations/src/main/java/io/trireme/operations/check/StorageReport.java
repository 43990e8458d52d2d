package io.trireme.operations.check;

import io.trireme.operations.status.StatusTable;

import java.util.ArrayList;
import java.util.List;

/**
 * The result of a storage check. Scripts read it as JSON, so fields may be added but not renamed.
 *
 * @param proof that a failover would use: detach, unstage-or-reset or none; empty if no class was
 *     checked
 */
public record StorageReport(boolean passed, String proof, List<Finding> findings) {
    /** A warning does not fail the check. */
    public enum Result {
        passed,
        warning,
        failed
    }

    /**
     * @param node empty if the pod was never scheduled
     */
    public record Finding(
            String node, String check, Result result, String observed, String remedy) {
        public Finding {
            observed = Findings.oneLine(observed);
            remedy = Findings.oneLine(remedy);
            check = Findings.oneLine(check);
        }

        static Finding passed(String node, String check, String observed) {
            return new Finding(node, check, Result.passed, observed, "");
        }

        static Finding failed(String node, String check, String observed, String remedy) {
            return new Finding(node, check, Result.failed, observed, remedy);
        }
    }

    static StorageReport of(String proof, List<Finding> findings) {
        return new StorageReport(
                findings.stream().noneMatch(one -> one.result() == Result.failed),
                proof,
                List.copyOf(findings));
    }

    /** The table, the remedies and a last line with the result. */
    public String text() {
        var rows = new ArrayList<>(List.of(List.of("NODE", "CHECK", "RESULT")));
        var details = new StringBuilder();
        for (Finding one : findings) {
            String node = one.node().isEmpty() ? "<none>" : one.node();
            rows.add(List.of(node, one.check(), cell(one)));
            if (one.result() != Result.passed) {
                details.append(
                        "\n%s: %s %s: %s\n"
                                .formatted(node, one.check(), one.result(), one.observed()));
                details.append(one.remedy().isEmpty() ? "" : "  remedy: " + one.remedy() + "\n");
            }
        }
        return StatusTable.table(rows)
                + details
                + (passed ? "\nNo check failed." : "\nThe storage check failed.");
    }

    private static String cell(Finding finding) {
        return switch (finding.result()) {
            case passed -> finding.observed().isEmpty() ? "ok" : "ok: " + finding.observed();
            case warning -> "warning";
            case failed -> "FAIL";
        };
    }
}
