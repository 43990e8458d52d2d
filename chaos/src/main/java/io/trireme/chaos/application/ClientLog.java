package io.trireme.chaos.application;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The requests that the application's client has logged.
 *
 * @param requests ordered by their start
 */
public record ClientLog(List<Request> requests) {
    private static final Pattern LINE =
            Pattern.compile("(\\d{1,10})\\.(\\d\\d) (\\d{1,10})\\.(\\d\\d) (\\S+)");

    /** The resolution of the client's clock. */
    private static final long TICK_NANOS = 10_000_000;

    /**
     * One request.
     *
     * @param pod the pod that responded; empty after a failure
     */
    public record Request(long startNanos, long endNanos, Optional<String> pod) {}

    /**
     * Reads a log, without the lines that are not requests. Latencies are rounded up.
     *
     * @param offsetNanos added to the client's times
     */
    static ClientLog parse(String log, long offsetNanos) {
        return new ClientLog(
                log.lines()
                        .map(LINE::matcher)
                        .filter(Matcher::matches)
                        .map(line ->
                                new Request(
                                        nanos(line, 1) + offsetNanos,
                                        nanos(line, 3) + offsetNanos + TICK_NANOS,
                                        Optional.of(line.group(5)).filter(pod -> !pod.equals("-"))))
                        .sorted(Comparator.comparingLong(Request::startNanos))
                        .toList());
    }

    private static long nanos(Matcher line, int group) {
        return Long.parseLong(line.group(group) + line.group(group + 1)) * TICK_NANOS;
    }

    /** The requests that began at or after a moment. */
    public ClientLog since(long nanos) {
        return new ClientLog(
                requests.stream().filter(request -> request.startNanos() >= nanos).toList());
    }

    public long failures() {
        return requests.stream().filter(request -> request.pod().isEmpty()).count();
    }

    /** The pods that responded, in the order of their first responses. */
    public List<String> responders() {
        return requests.stream().flatMap(request -> request.pod().stream()).distinct().toList();
    }

    /** The time from the start of the first request to that of the last. */
    public Duration length() {
        return requests.isEmpty()
                ? Duration.ZERO
                : Duration.ofNanos(
                        requests.getLast().startNanos() - requests.getFirst().startNanos());
    }

    /** The longest time in which only requests began that failed. */
    public Duration longestFailure() {
        long longest = 0;
        long since = requests.isEmpty() ? 0 : requests.getFirst().startNanos();
        for (Request request : requests) {
            if (request.pod().isPresent()) {
                since = request.startNanos();
            }
            longest = Math.max(longest, request.startNanos() - since);
        }
        return Duration.ofNanos(longest);
    }

    /** The requests that follow the last failure. */
    public ClientLog sinceLastFailure() {
        int first = requests.size();
        while (first > 0 && requests.get(first - 1).pod().isPresent()) {
            first--;
        }
        return new ClientLog(requests.subList(first, requests.size()));
    }

    /**
     * The time from a fault until the start of the last request that failed. The pods that survive
     * serve their share all the while, so the longest time without a success would hide the fault.
     */
    public Duration outage(long faultNanos) {
        return Duration.ofNanos(
                requests.stream()
                        .filter(request -> request.pod().isEmpty())
                        .mapToLong(request -> request.startNanos() - faultNanos)
                        .reduce(0, Math::max));
    }
}
