package io.trireme.scheduler.framework;

import java.util.List;

/**
 * The result of running a plugin.
 *
 * @param plugin the plugin that returned it; the framework fills it in when it is empty
 */
public record Status(Code code, List<String> reasons, String plugin) {
    public static final Status SUCCESS = new Status(Code.SUCCESS, List.of(), "");
    public static final Status SKIP = new Status(Code.SKIP, List.of(), "");

    public enum Code {
        SUCCESS("Success"),
        /** An unexpected failure. The pod is retried after its backoff. */
        ERROR("Error"),
        /** A rejection that preemption may resolve. */
        UNSCHEDULABLE("Unschedulable"),
        /** A rejection that preemption cannot resolve. */
        UNSCHEDULABLE_AND_UNRESOLVABLE("UnschedulableAndUnresolvable"),
        /** From Permit: the pod waits for approval. From Filter: see {@link Status#postponed}. */
        WAIT("Wait"),
        /** From PreFilter or PreScore: omit Filter or Score. From Bind: ask the next plugin. */
        SKIP("Skip");

        private final String label;

        Code(String label) {
            this.label = label;
        }

        /** The name in Kubernetes' metrics. */
        public String label() {
            return label;
        }
    }

    public Status {
        reasons = List.copyOf(reasons);
    }

    public static Status unschedulable(String... reasons) {
        return new Status(Code.UNSCHEDULABLE, List.of(reasons), "");
    }

    public static Status unresolvable(String... reasons) {
        return new Status(Code.UNSCHEDULABLE_AND_UNRESOLVABLE, List.of(reasons), "");
    }

    /**
     * From Filter: rejects the pod on all nodes until its backoff ends. It is no failure of the
     * scheduler.
     */
    public static Status postponed(String reason) {
        return new Status(Code.WAIT, List.of(reason), "");
    }

    public static Status error(String reason) {
        return new Status(Code.ERROR, List.of(reason), "");
    }

    public Status withPlugin(String name) {
        return plugin.isEmpty() ? new Status(code, reasons, name) : this;
    }

    public boolean isSuccess() {
        return code == Code.SUCCESS;
    }

    public boolean isSkip() {
        return code == Code.SKIP;
    }

    public boolean isRejected() {
        return code == Code.UNSCHEDULABLE || code == Code.UNSCHEDULABLE_AND_UNRESOLVABLE;
    }

    public String message() {
        return String.join(", ", reasons);
    }
}
