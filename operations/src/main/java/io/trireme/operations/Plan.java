package io.trireme.operations;

import com.google.common.hash.Hashing;

import tools.jackson.databind.json.JsonMapper;

import java.util.List;

/**
 * The steps of an operation. After a failure or an abort, those that have begun are undone in
 * reverse order.
 *
 * @param summary a noun phrase, such as "restart of 3 machines"
 * @param steps empty if there is nothing to do
 * @param notes sentences that the operator should read before confirming
 */
public record Plan(String kind, String summary, List<Step> steps, List<String> notes) {
    public Plan {
        steps = List.copyOf(steps);
        notes = List.copyOf(notes);
    }

    /** Proves that the plan which starts is the one that the operator has seen. */
    public String digest() {
        return Hashing.sha256().hashBytes(JsonMapper.shared().writeValueAsBytes(this)).toString();
    }

    boolean stopsServers() {
        return steps.stream().anyMatch(step -> step.task().stopsServer());
    }
}
