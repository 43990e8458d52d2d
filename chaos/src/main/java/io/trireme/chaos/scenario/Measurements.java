package io.trireme.chaos.scenario;

import io.trireme.chaos.report.Measured;
import io.trireme.chaos.report.Outage;
import io.trireme.chaos.report.Sample;
import io.trireme.chaos.report.Sample.Status;

import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;

/** The requests of a scenario's clients and probes, and the outages in them. Thread-safe. */
final class Measurements {
    private final Queue<Request> requests = new ConcurrentLinkedQueue<>();

    /**
     * @param balanced whether the client uses the kubeconfig's address
     */
    record Request(
            Measured of,
            String client,
            boolean balanced,
            long startNanos,
            long endNanos,
            Status status) {}

    /**
     * The time around a fault.
     *
     * @param startNanos before it was caused
     * @param effectNanos when it surely was in effect; only a later request proves a recovery
     */
    record Window(long startNanos, long effectNanos, long endNanos) {}

    void add(Request request) {
        requests.add(request);
    }

    /** The longest time in which no client at all succeeded. */
    Outage outage(Measured of, Window window) {
        return longestGap(requests.stream().filter(one -> one.of() == of).toList(), window);
    }

    /** The longest time in which one of the balancer's clients did not succeed. */
    Outage slowestBalancedClient(Measured of, Window window) {
        return requests.stream()
                .filter(one -> one.of() == of && one.balanced())
                .collect(Collectors.groupingBy(Request::client))
                .values()
                .stream()
                .map(ofClient -> longestGap(ofClient, window))
                .max(
                        Comparator.comparing((Outage outage) -> !outage.recovered())
                                .thenComparing(Outage::length))
                .orElseGet(() -> outage(of, window));
    }

    private static Outage longestGap(Collection<Request> requests, Window window) {
        List<Request> successes =
                requests.stream()
                        .filter(one -> one.status() == Status.OK)
                        .filter(one -> one.endNanos() > window.startNanos())
                        .filter(one -> one.endNanos() <= window.endNanos())
                        .sorted(Comparator.comparingLong(Request::endNanos))
                        .toList();
        long previous = window.startNanos();
        long longest = 0;
        for (Request success : successes) {
            longest = Math.max(longest, success.endNanos() - previous);
            previous = success.endNanos();
        }
        return new Outage(
                Duration.ofNanos(Math.max(longest, window.endNanos() - previous)),
                successes.stream().anyMatch(one -> one.startNanos() >= window.effectNanos()));
    }

    List<Sample> samples(long sinceNanos) {
        return requests.stream()
                .map(one ->
                        new Sample(
                                one.of(),
                                Duration.ofNanos(one.startNanos() - sinceNanos),
                                Duration.ofNanos(one.endNanos() - one.startNanos()),
                                one.status()))
                .toList();
    }
}
