package io.trireme.node.liveness;

import io.trireme.node.liveness.ApiServerProbe.State;

import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The results of the probes of the API servers, and what follows from them for pods. For one thread
 * at a time.
 */
final class ApiServerStates {
    /**
     * @param sinceNanos when it began to respond, or to fail
     * @param lastNanos when it was last probed
     */
    private record Result(State state, long sinceNanos, long lastNanos) {}

    private final Duration timeout;
    private final Map<InetAddress, Result> results = new HashMap<>();

    ApiServerStates(Duration timeout) {
        this.timeout = timeout;
    }

    /**
     * Takes a probe's result, and returns whether it is another than the last.
     *
     * @param interval between the probes of one server
     */
    boolean put(InetAddress server, State found, long nowNanos, Duration interval) {
        Result before = results.get(server);
        // A silence is the server's own only if this node has reached another server all the while.
        boolean witnessed =
                results.entrySet().stream()
                        .anyMatch(other ->
                                !other.getKey().equals(server)
                                        && other.getValue().state().responds()
                                        && nowNanos - other.getValue().sinceNanos()
                                                >= timeout.toNanos()
                                        && nowNanos - other.getValue().lastNanos()
                                                <= interval.plus(timeout.dividedBy(4)).toNanos());
        State state = found == State.SILENT && !witnessed ? State.DOWN : found;
        boolean continues = before != null && before.state().responds() == state.responds();
        results.put(
                server, new Result(state, continues ? before.sinceNanos() : nowNanos, nowNanos));
        return before == null || before.state() != state;
    }

    void remove(InetAddress server) {
        results.remove(server);
    }

    /**
     * The servers that are worse than the best one. One that responds may only lack a Raft leader.
     */
    Set<InetAddress> avoided() {
        if (!matching(state -> state == State.READY).isEmpty()) {
            return matching(state -> state != State.READY);
        }
        return matching(State::responds).isEmpty()
                ? Set.of()
                : matching(state -> !state.responds());
    }

    Set<InetAddress> silent() {
        return matching(state -> state == State.SILENT);
    }

    private Set<InetAddress> matching(Predicate<State> wanted) {
        return results.entrySet().stream()
                .filter(entry -> wanted.test(entry.getValue().state()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toUnmodifiableSet());
    }
}
