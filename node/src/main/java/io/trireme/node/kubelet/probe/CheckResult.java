package io.trireme.node.kubelet.probe;

/**
 * The result of one probe or hook.
 *
 * @param message the output or the error; of a success, a warning or nothing
 */
public record CheckResult(Outcome outcome, String message) {
    public enum Outcome {
        SUCCESS,
        FAILURE,
        /** The check could not be made, for instance without a runtime. It counts for nothing. */
        UNKNOWN
    }

    static final CheckResult SUCCESS = new CheckResult(Outcome.SUCCESS, "");

    static CheckResult failure(String message) {
        return new CheckResult(Outcome.FAILURE, message);
    }
}
