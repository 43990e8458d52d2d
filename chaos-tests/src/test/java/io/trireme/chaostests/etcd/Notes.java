package io.trireme.chaostests.etcd;

import io.etcd.jetcd.api.RangeRequest;
import io.trireme.chaos.history.Outages.Answer;
import io.trireme.chaos.history.Outcome;
import io.trireme.chaostests.revisions.StoreCall;
import io.trireme.chaostests.revisions.StoreCall.Failure;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** What all clients asked and were told. Each method is for any thread. */
final class Notes {
    /** Guarded by this object, as are all below. */
    private final List<StoreCall> calls = new ArrayList<>();

    private final Map<String, List<Answer>> writesByClient = new TreeMap<>();
    private final Map<String, List<Answer>> readsByClient = new TreeMap<>();
    private final Map<String, Integer> failures = new TreeMap<>();

    synchronized void call(StoreCall call) {
        calls.add(call);
        // A serializable read needs no quorum, so it does not show that an outage has ended.
        if (call.isAcknowledged() && call.isLinearizable()) {
            var byClient = isWrite(call) ? writesByClient : readsByClient;
            byClient.computeIfAbsent(call.client(), _ -> new ArrayList<>())
                    .add(new Answer(call.startNanos(), call.endNanos()));
        }
    }

    private static boolean isWrite(StoreCall call) {
        return !(call.request() instanceof RangeRequest);
    }

    /** A call or connection that failed, in the words of the failure. */
    synchronized void failure(String words) {
        failures.merge(words, 1, Integer::sum);
    }

    synchronized List<StoreCall> calls() {
        return List.copyOf(calls);
    }

    synchronized Map<String, Integer> failures() {
        return new TreeMap<>(failures);
    }

    /** Answered writes, each client's in its order. */
    synchronized List<List<Answer>> writes() {
        return writesByClient.values().stream().<List<Answer>>map(List::copyOf).toList();
    }

    synchronized List<List<Answer>> reads() {
        return readsByClient.values().stream().<List<Answer>>map(List::copyOf).toList();
    }

    synchronized long writes(Outcome outcome) {
        return calls.stream()
                .filter(Notes::isWrite)
                .filter(call ->
                        switch (outcome) {
                            case ACKNOWLEDGED -> call.isAcknowledged();
                            case UNKNOWN -> call.failedWith(Failure.UNKNOWN);
                            case REFUSED -> call.failedWith(Failure.REFUSED);
                        })
                .count();
    }

    /** How many writes were answered that began after a moment. */
    synchronized long writesSince(long nanos) {
        return writesByClient.values().stream()
                .flatMap(List::stream)
                .filter(answer -> answer.startNanos() >= nanos)
                .count();
    }
}
