package io.trireme.node.kubelet.worker;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.node.kubelet.pod.PodControl;
import io.trireme.node.kubelet.pod.Termination;
import io.trireme.node.task.Deadline;

import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/** The requests of eviction, admission and node shutdown to the pods' workers. */
final class WorkerControl implements PodControl {
    private static final Duration POLL = Duration.ofMillis(50);
    private static final Duration REMOVAL_WAIT = Duration.ofSeconds(10);

    private final PodWorkers workers;
    private final PodStatusWriter statusWriter;

    WorkerControl(PodWorkers workers, PodStatusWriter statusWriter) {
        this.workers = workers;
        this.statusWriter = statusWriter;
    }

    @Override
    public List<Pod> activePods() {
        return workers.all().stream()
                .filter(worker -> worker.hasObserved() && !worker.cleanup().hasFreed())
                .map(PodWorker::pod)
                .toList();
    }

    @Override
    public boolean terminate(Pod pod, Termination termination) {
        return workers.find(pod.getMetadata().getUid())
                .map(worker -> worker.terminate(termination))
                .orElse(false);
    }

    @Override
    public boolean awaitTerminated(List<Pod> pods, Duration timeout) throws InterruptedException {
        return awaitAll(
                pods,
                uid -> workers.find(uid).map(worker -> worker.cleanup().hasReleased()).orElse(true),
                timeout);
    }

    @Override
    public boolean awaitReported(List<Pod> pods, Duration timeout) throws InterruptedException {
        return awaitAll(pods, statusWriter::isStored, timeout);
    }

    @Override
    public void removeTerminatedContainers() throws InterruptedException {
        var terminated =
                workers.all().stream()
                        .filter(worker ->
                                worker.cleanup().hasReleased() && !worker.cleanup().hasRemoved())
                        .toList();
        for (PodWorker worker : terminated) {
            worker.cleanup().removeEarly();
            worker.wake();
        }
        var _ =
                awaitAll(
                        terminated.stream().map(PodWorker::pod).toList(),
                        uid ->
                                workers.find(uid)
                                        .map(worker -> worker.cleanup().hasRemoved())
                                        .orElse(true),
                        REMOVAL_WAIT);
    }

    private static boolean awaitAll(List<Pod> pods, Predicate<String> done, Duration timeout)
            throws InterruptedException {
        var deadline = Deadline.in(timeout);
        while (!pods.stream().map(pod -> pod.getMetadata().getUid()).allMatch(done)) {
            if (deadline.passed()) {
                return false;
            }
            deadline.sleep(POLL);
        }
        return true;
    }
}
