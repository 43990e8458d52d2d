package io.trireme.chaos.scenario;

import io.trireme.chaos.report.CheckResult;
import io.trireme.chaos.targets.StatusReport;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The check of the status reports against the times in which servers were faulty. Pure.
 *
 * @param polls in order for each server
 * @param injected the faults under which a server may still respond and claim to be ready
 */
record StatusHistory(
        List<Poll> polls, List<Reading> readings, List<Faulty> injected, List<Repair> repairs) {
    private static final Duration GRACE_MIN = Duration.ofSeconds(5);
    static final Duration GRACE_MAX = Duration.ofSeconds(30);

    /** The health model tolerates up to this multiple of the other servers' delays. */
    private static final int SLOWNESS_FACTOR = 10;

    /** A request for a server's own state. One without a response is not ready. */
    record Poll(String server, long startNanos, long endNanos, boolean ready) {}

    /** The moment at which the repair of a server began. */
    record Repair(String server, long nanos) {}

    /** A report on the whole cluster, by a server or by the command. */
    record Reading(String source, long startNanos, long endNanos, StatusReport report) {}

    /**
     * A time throughout which a server was faulty.
     *
     * @param keyword a word that a reported cause must contain; empty for any cause
     */
    record Faulty(String server, long startNanos, long endNanos, String keyword) {
        boolean covers(Reading reading) {
            return reading.startNanos() >= startNanos && reading.endNanos() <= endNanos;
        }

        boolean isNamedBy(Reading reading) {
            return reading.report()
                    .findProblem(server)
                    .filter(cause -> cause.contains(keyword))
                    .isPresent();
        }
    }

    CheckResult check() {
        var findings = new ArrayList<String>();
        var summary = new StringJoiner("; ").add(readings.size() + " reports");
        List<Faulty> all = Stream.concat(injected.stream(), observed().stream()).toList();
        all.stream()
                .flatMap(this::splitAtRepair)
                .forEach(fault -> findFalseHealthy(fault).ifPresent(findings::add));
        injected.forEach(fault -> findMissingCause(fault).ifPresent(findings::add));
        for (Faulty fault : injected.isEmpty() ? all : injected) {
            findNaming(fault)
                    .ifPresent(first ->
                            summary.add(
                                    "named %s after %s (%s)"
                                            .formatted(
                                                    fault.server(),
                                                    seconds(first.endNanos() - fault.startNanos()),
                                                    firstCause(first, fault.server()))));
        }
        return new CheckResult("status", summary.toString(), findings);
    }

    /** A starting server lists every readiness check, and the others wait for the first. */
    private static String firstCause(Reading reading, String server) {
        return reading.report().findProblem(server).orElseThrow().split("; ", 2)[0];
    }

    /** The unbroken runs of polls that found a server silent, down or not ready. */
    private List<Faulty> observed() {
        var runs = new ArrayList<Faulty>();
        var open = new TreeMap<String, Faulty>();
        for (Poll poll : polls) {
            Optional<Faulty> run = Optional.ofNullable(open.remove(poll.server()));
            if (poll.ready()) {
                run.ifPresent(runs::add);
            } else {
                long start = run.map(Faulty::startNanos).orElse(poll.startNanos());
                open.put(poll.server(), new Faulty(poll.server(), start, poll.startNanos(), ""));
            }
        }
        runs.addAll(open.values());
        return runs;
    }

    /**
     * A restarted server can be ready for its peers while the first polls still time out. So after
     * a repair, the grace period begins again with the first report that calls the server healthy.
     */
    private Stream<Faulty> splitAtRepair(Faulty fault) {
        Optional<Long> repaired =
                repairs.stream()
                        .filter(repair -> repair.server().equals(fault.server()))
                        .map(Repair::nanos)
                        .filter(nanos -> nanos > fault.startNanos() && nanos < fault.endNanos())
                        .min(Long::compare);
        if (repaired.isEmpty()) {
            return Stream.of(fault);
        }
        long back =
                readings.stream()
                        .filter(reading -> reading.report().callsHealthy(fault.server()))
                        .mapToLong(Reading::startNanos)
                        .filter(nanos -> nanos >= repaired.get())
                        .reduce(fault.endNanos(), Math::min);
        return Stream.of(
                new Faulty(fault.server(), fault.startNanos(), repaired.get(), fault.keyword()),
                new Faulty(fault.server(), back, fault.endNanos(), fault.keyword()));
    }

    private Optional<String> findFalseHealthy(Faulty fault) {
        long grace = graceNanos(fault);
        return readings.stream()
                .filter(fault::covers)
                .filter(reading -> reading.startNanos() - fault.startNanos() > grace)
                .filter(reading -> reading.report().callsHealthy(fault.server()))
                .max(Comparator.comparingLong(Reading::startNanos))
                .map(last ->
                        "%s reported %s as healthy %s into its fault; the limit was %s"
                                .formatted(
                                        last.source(),
                                        fault.server(),
                                        seconds(last.startNanos() - fault.startNanos()),
                                        seconds(grace)));
    }

    private Optional<String> findMissingCause(Faulty fault) {
        long grace = graceNanos(fault);
        long unnamedUntil = findNaming(fault).map(Reading::startNanos).orElse(fault.endNanos());
        return unnamedUntil - fault.startNanos() <= grace
                ? Optional.empty()
                : Optional.of(
                        "no report gave a cause with \"%s\" for %s within %s"
                                .formatted(fault.keyword(), fault.server(), seconds(grace)));
    }

    private Optional<Reading> findNaming(Faulty fault) {
        return readings.stream()
                .filter(fault::covers)
                .filter(fault::isNamedBy)
                .min(Comparator.comparingLong(Reading::startNanos));
    }

    /** Servers respond to a poll from memory, so the others' slowest shows how busy they were. */
    private long graceNanos(Faulty fault) {
        long slowest =
                polls.stream()
                        .filter(poll -> !poll.server().equals(fault.server()))
                        .filter(poll ->
                                poll.endNanos() >= fault.startNanos()
                                        && poll.startNanos() <= fault.endNanos())
                        .mapToLong(poll -> poll.endNanos() - poll.startNanos())
                        .reduce(0, Math::max);
        return Math.min(GRACE_MIN.toNanos() + SLOWNESS_FACTOR * slowest, GRACE_MAX.toNanos());
    }

    private static String seconds(long nanos) {
        return String.format(Locale.ROOT, "%.1f s", nanos / 1e9);
    }
}
