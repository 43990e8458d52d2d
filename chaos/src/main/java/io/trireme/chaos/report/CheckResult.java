package io.trireme.chaos.report;

import java.util.List;

/**
 * One check of a scenario, such as linearizability.
 *
 * @param summary what was checked, such as "4,120 operations on 3 keys"
 * @param findings one sentence for each violation; empty if the check passed
 */
public record CheckResult(String name, String summary, List<String> findings) {
    public CheckResult {
        findings = List.copyOf(findings);
    }

    public Verdict verdict() {
        return findings.isEmpty() ? Verdict.PASSED : Verdict.FAILED;
    }
}
