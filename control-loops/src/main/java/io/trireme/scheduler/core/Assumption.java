package io.trireme.scheduler.core;

import io.trireme.scheduler.framework.CycleState;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.Status;
import io.trireme.scheduler.queue.QueuedPod;

/** A pod that counts as being on its node while it is bound. Its binding thread runs the steps. */
public final class Assumption implements Outcome {
    /** What the pod informer has shown since the decision. */
    public enum Observed {
        PENDING,
        BOUND,
        GONE
    }

    final Framework framework;
    final CycleState state;
    final QueuedPod entry;
    final long startNanos;
    final BindingWait wait = new BindingWait();
    private final PodInfo pod;
    private final String nodeName;
    private volatile Observed observed = Observed.PENDING;
    private volatile Runnable canceller = () -> {};

    Assumption(
            Framework framework,
            CycleState state,
            QueuedPod entry,
            String nodeName,
            long startNanos) {
        this.framework = framework;
        this.state = state;
        this.entry = entry;
        this.pod = entry.pod();
        this.nodeName = nodeName;
        this.startNanos = startNanos;
    }

    public PodInfo pod() {
        return pod;
    }

    public String nodeName() {
        return nodeName;
    }

    public Observed observed() {
        return observed;
    }

    /** Sets what runs when the pod is deleted, or bound to another node. */
    public void onGone(Runnable action) {
        canceller = action;
    }

    void observe(Observed what) {
        observed = what;
        if (what == Observed.GONE) {
            canceller.run();
        }
    }

    /** Whether {@link #prepare} has anything to wait for. */
    public boolean waits() {
        return framework.isWaiting(pod);
    }

    /** Waits for the Permit plugins and runs the PreBind plugins. */
    public Status prepare() throws InterruptedException {
        return wait.pass(() -> framework.preBind(state, pod, nodeName));
    }

    /** Runs a binding extender or the Bind plugins, whose exceptions pass through. */
    public Status bind() throws InterruptedException {
        return framework.bind(state, pod, nodeName);
    }

    public void postBind() throws InterruptedException {
        framework.postBind(state, pod, nodeName);
    }
}
