package io.trireme.node.kubelet;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.node.kubelet.pod.PodControl;
import io.trireme.node.kubelet.pod.Termination;
import io.trireme.node.kubelet.reference.FakeNode;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Pods that terminate as soon as they are asked to. A pod's uid is its name. */
public final class RecordingPods implements PodControl {
    public final List<String> calls = new CopyOnWriteArrayList<>();
    private final List<Pod> active = new CopyOnWriteArrayList<>();

    public void add(String name, String spec) {
        active.add(FakeNode.pod(name, spec));
    }

    /** Each as {@code NAME GRACE}. */
    public List<String> terminated() {
        return calls.stream().filter(call -> call.matches(".* \\d+s")).toList();
    }

    @Override
    public List<Pod> activePods() {
        return List.copyOf(active);
    }

    @Override
    public boolean terminate(Pod pod, Termination termination) {
        calls.add(
                pod.getMetadata().getUid() + " " + termination.gracePeriodMax().toSeconds() + "s");
        return active.remove(pod);
    }

    @Override
    public boolean awaitTerminated(List<Pod> pods, Duration timeout) {
        calls.add("await " + pods.size());
        return true;
    }

    @Override
    public boolean awaitReported(List<Pod> pods, Duration timeout) {
        return calls.add("await report");
    }

    @Override
    public void removeTerminatedContainers() {
        calls.add("remove containers");
    }
}
