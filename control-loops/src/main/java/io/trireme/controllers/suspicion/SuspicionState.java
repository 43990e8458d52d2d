package io.trireme.controllers.suspicion;

import io.trireme.api.names.SuspicionReport;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The nodes' reports about each other, weighed against their heartbeats. Times are the observer's
 * own. The order of a report and a heartbeat is that of their store revisions, because they arrive
 * through different watches. Not thread-safe.
 */
final class SuspicionState {
    /** One node alone cannot take another out of service. */
    private static final int REPORTERS_MIN = 2;

    enum Status {
        UNSUSPECTED,
        /** Its peers agree, but it has renewed its Lease since, and still does. */
        DISPUTED,
        UNREACHABLE
    }

    private record Report(SuspicionReport content, Instant seen) {}

    private record Heartbeat(long revision, Instant seen, Duration leaseDuration) {
        /** A Lease is renewed after a quarter of its duration at the latest. */
        boolean isRecent(Instant now) {
            return now.isBefore(seen.plus(leaseDuration.multipliedBy(3).dividedBy(8)));
        }
    }

    private final Map<String, Report> reports = new HashMap<>();
    private final Map<String, Heartbeat> heartbeats = new HashMap<>();

    /** By suspect and reporter: the revision at which the reporter first named the suspect. */
    private final Map<String, Map<String, Long>> firstNamed = new HashMap<>();

    /** Replaces a node's report. One that is the same as before is not a renewal. */
    void report(String reporter, SuspicionReport content, long revision, Instant now) {
        Report before = reports.get(reporter);
        if (before != null && before.content().equals(content)) {
            return;
        }
        for (String suspect : namedBy(reporter)) {
            if (!content.nodes().contains(suspect)) {
                firstNamed.computeIfPresent(
                        suspect,
                        (_, reporters) -> {
                            reporters.remove(reporter);
                            return reporters.isEmpty() ? null : reporters;
                        });
            }
        }
        // Nodes that return from a partition suspect the healthy side for a few more seconds.
        boolean credible = status(reporter, now) == Status.UNSUSPECTED;
        for (String suspect : content.nodes()) {
            if (credible && !suspect.equals(reporter)) {
                firstNamed
                        .computeIfAbsent(suspect, _ -> new HashMap<>())
                        .putIfAbsent(reporter, revision);
            }
        }
        reports.compute(
                reporter, (_, _) -> content.nodes().isEmpty() ? null : new Report(content, now));
    }

    void heartbeat(String node, long revision, Duration leaseDuration, Instant now) {
        Heartbeat before = heartbeats.get(node);
        if (before == null || before.revision() != revision) {
            heartbeats.put(node, new Heartbeat(revision, now, leaseDuration));
        }
    }

    void leaseDeleted(String node) {
        heartbeats.remove(node);
    }

    List<String> namedBy(String reporter) {
        Report report = reports.get(reporter);
        return report == null ? List.of() : report.content().nodes();
    }

    Optional<Instant> findLastHeartbeat(String node) {
        return Optional.ofNullable(heartbeats.get(node)).map(Heartbeat::seen);
    }

    Status status(String node, Instant now) {
        Map<String, Long> reporters = firstNamed.get(node);
        if (reporters == null) {
            return Status.UNSUSPECTED;
        }
        Optional<Long> agreedAt =
                reporters.entrySet().stream()
                        .filter(reporter -> isValid(reports.get(reporter.getKey()), now))
                        .map(Map.Entry::getValue)
                        .sorted()
                        .skip(REPORTERS_MIN - 1)
                        .findFirst();
        if (agreedAt.isEmpty()) {
            return Status.UNSUSPECTED;
        }
        Heartbeat last = heartbeats.get(node);
        return last != null && last.revision() > agreedAt.get() && last.isRecent(now)
                ? Status.DISPUTED
                : Status.UNREACHABLE;
    }

    private static boolean isValid(Report report, Instant now) {
        return now.isBefore(report.seen().plus(SuspicionReport.LIFETIME));
    }
}
