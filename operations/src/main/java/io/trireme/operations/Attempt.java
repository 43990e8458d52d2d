package io.trireme.operations;

import io.trireme.client.Fence;
import io.trireme.operations.TaskSource.Claim;
import io.trireme.operations.TaskSource.Report;
import io.trireme.operations.TaskSource.Result;

import java.io.IOException;

/** One run of a task. */
public record Attempt(Claim claim, TaskSource source) {
    public String machine() {
        return claim.task().machine();
    }

    public String argument(String name) throws TaskFailedException {
        String value = claim.task().arguments().get(name);
        if (value == null) {
            throw new TaskFailedException("the task lacks the argument " + name);
        }
        return value;
    }

    /** For {@code ApiClient.withFence}: API writes then fail once the claim is no longer valid. */
    public Fence fence() {
        return new Fence(
                OperationStore.FENCE_NAMESPACE,
                OperationStore.FENCE_NAME,
                Long.toString(claim.token()));
    }

    /**
     * Tells the operator what the action does or waits for, and has a quorum confirm the claim.
     * Call it just before stopping a server, and regularly in a wait that an abort should end.
     *
     * @throws TaskFailedException if the claim is no longer valid, or the operation was aborted
     * @throws IOException if there is no quorum
     */
    public void report(String detail) throws IOException, InterruptedException {
        if (!source.report(new Report(claim.operation(), claim.serial(), Result.RUNNING, detail))) {
            throw new TaskFailedException("the task was cancelled");
        }
    }
}
