package io.trireme.node.kubelet.worker;

import io.trireme.node.kubelet.pod.ContainerInstance;
import io.trireme.node.kubelet.pod.RuntimePod;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

/**
 * The OOM kills in one pod that the runtime has missed. On cgroup v2, containerd reports "Error" if
 * a container's cgroup is removed before it has read the kill there. The pod's cgroup still counts
 * that kill. For the pod's worker only.
 */
final class OomKills {
    interface Counter {
        long read() throws IOException;
    }

    private static final String REASON = "OOMKilled";
    private static final int SIGKILL_EXIT = 137;

    private final Counter kernel;
    private final Set<String> seenExits = new HashSet<>();
    private final Set<String> missed = new HashSet<>();

    /** The kills that belong to earlier exits; empty before the first observation. */
    private OptionalLong explained = OptionalLong.empty();

    OomKills(Counter kernel) {
        this.kernel = kernel;
    }

    /** Gives the reason OOMKilled to the containers whose SIGKILL came with a new kill's count. */
    RuntimePod mark(RuntimePod runtime) throws IOException {
        if (explained.isEmpty()) {
            explained = OptionalLong.of(kernel.read());
            exits(runtime).forEach(exit -> seenExits.add(exit.id()));
        }
        List<ContainerInstance> killed =
                exits(runtime).stream()
                        .filter(exit -> !seenExits.contains(exit.id()))
                        .filter(exit -> isReported(exit) || isUnexplained(exit))
                        .toList();
        if (!killed.isEmpty()) {
            long count = kernel.read();
            // The count is of processes, so one reported container may account for all of it.
            if (count > explained.getAsLong() && killed.stream().noneMatch(OomKills::isReported)) {
                killed.forEach(exit -> missed.add(exit.id()));
            }
            explained = OptionalLong.of(count);
        }
        seenExits.clear();
        exits(runtime).forEach(exit -> seenExits.add(exit.id()));
        missed.retainAll(seenExits);
        return missed.isEmpty()
                ? runtime
                : new RuntimePod(
                        runtime.sandboxes(),
                        runtime.containers().stream().map(this::withReason).toList());
    }

    private static List<ContainerInstance> exits(RuntimePod runtime) {
        return runtime.containers().stream().filter(ContainerInstance::exited).toList();
    }

    private static boolean isReported(ContainerInstance exit) {
        return exit.status().getReason().equals(REASON);
    }

    private static boolean isUnexplained(ContainerInstance exit) {
        return exit.status().getExitCode() == SIGKILL_EXIT
                && exit.status().getReason().equals("Error");
    }

    private ContainerInstance withReason(ContainerInstance instance) {
        return missed.contains(instance.id())
                ? new ContainerInstance(
                        instance.status().toBuilder().setReason(REASON).build(),
                        instance.sandboxId(),
                        instance.sinceExit())
                : instance;
    }
}
