package io.trireme.operations.check;

import com.google.common.base.Ascii;

import io.trireme.api.names.PodNetworkMode;
import io.trireme.operations.check.CheckReport.Failure;
import io.trireme.operations.check.CheckReport.NodeReport;
import io.trireme.operations.check.CheckReport.Result;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The results of one node so far. A failure replaces a pass, and nothing replaces a failure. */
final class Findings {
    private static final int OBSERVED_CHARS_MAX = 1000;

    private final Map<Check, Result> results = new EnumMap<>(Check.class);
    private final Map<Check, Failure> failures = new EnumMap<>(Check.class);

    private final PodNetworkMode network;

    Findings(PodNetworkMode network) {
        this.network = network;
        Stream.of(Check.values()).forEach(check -> results.put(check, Result.skipped));
    }

    synchronized void pass(Check check) {
        results.replace(check, Result.skipped, Result.passed);
    }

    synchronized void fail(Check check, String observed) {
        results.put(check, Result.failed);
        failures.putIfAbsent(check, FailureCauses.of(check, oneLine(observed), network));
    }

    void add(Check check, Optional<String> failure) {
        failure.ifPresentOrElse(observed -> fail(check, observed), () -> pass(check));
    }

    synchronized boolean passed(Check check) {
        return results.get(check) == Result.passed;
    }

    synchronized NodeReport report(String node) {
        return new NodeReport(node, new EnumMap<>(results), List.copyOf(failures.values()));
    }

    /** The text comes from a node and goes to a terminal. */
    static String oneLine(String text) {
        return Ascii.truncate(
                text.replaceAll("[\\p{Cc}\\s]+", " ").strip(), OBSERVED_CHARS_MAX, "...");
    }
}
