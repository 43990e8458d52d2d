package io.trireme.node.kubelet.fence;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.names.NodeAgentNames;
import io.trireme.api.pod.FencedPods;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.node.NodeContext;
import io.trireme.node.kubelet.volume.VolumeException;
import io.trireme.node.task.Deadline;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The choice of the fenced pods that should have a guard. A pod that needs one and cannot have it
 * runs without, and gets an Event. For one thread.
 */
final class GuardSelector {
    private static final Logger log = LoggerFactory.getLogger(GuardSelector.class);

    /** For a change of a CSIDriver's annotation, or of the machine's watchdogs. */
    private static final Duration REFRESH = Duration.ofSeconds(30);

    private record Need(boolean guard, Deadline refresh) {}

    private final NodeContext context;
    private final NodeGuard node;
    private final GuardFiles files;
    private final ResetHistory history;
    private final Map<String, Need> needs = new TreeMap<>();
    private final Map<String, String> reported = new TreeMap<>();
    private Deadline watchdogRefresh = Deadline.now();
    private Optional<String> watchdogProblem = Optional.empty();

    GuardSelector(NodeContext context, NodeGuard node, GuardFiles files, ResetHistory history) {
        this.context = context;
        this.node = node;
        this.files = files;
        this.history = history;
    }

    /** Returns by uid whether a guard is wanted. A pod for which that is unknown is left out. */
    Map<String, Boolean> select(Map<String, Pod> pods) throws IOException, InterruptedException {
        needs.keySet().retainAll(pods.keySet());
        reported.keySet().retainAll(pods.keySet());
        var wanted = new TreeMap<String, Boolean>();
        Optional<Boolean> enabled =
                node.node()
                        .get()
                        .map(own ->
                                NodeAgentNames.FENCE_WATCHDOG.equals(
                                        own.getMetadata()
                                                .getAnnotations()
                                                .get(NodeAgentNames.FENCE_ANNOTATION)));
        for (var pod : pods.entrySet()) {
            Optional<Boolean> needed = enabled.orElse(false) ? findNeed(pod.getValue()) : enabled;
            if (needed.isPresent()) {
                wanted.put(pod.getKey(), needed.get() && canGuard(pod.getValue()));
            }
        }
        return wanted;
    }

    private Optional<Boolean> findNeed(Pod pod) throws InterruptedException {
        if (!FencedPods.isReplacedElsewhere(pod)) {
            return Optional.of(false);
        }
        String uid = pod.getMetadata().getUid();
        if (!needs.containsKey(uid) || needs.get(uid).refresh().passed()) {
            try {
                needs.put(uid, new Need(node.volumes().needsGuard(pod), Deadline.in(REFRESH)));
            } catch (ApiClientException | ApiUnreachableException | VolumeException e) {
                // The mount fails for the same reason, and reports it.
                log.atDebug().setCause(e).log("cannot read a fenced pod's volumes");
            }
        }
        return Optional.ofNullable(needs.get(uid)).map(Need::guard);
    }

    private boolean canGuard(Pod pod) throws IOException, InterruptedException {
        String uid = pod.getMetadata().getUid();
        Optional<String> obstacle;
        try {
            obstacle = findObstacle(uid);
        } catch (IOException e) {
            obstacle = Optional.of("cannot use the agent's directory: " + e);
        }
        // The enforcer tries to open the device for as long as it has the guard.
        String problem = obstacle.orElse(files.findWatchdogProblem().orElse(""));
        if (!problem.equals(reported.put(uid, problem)) && !problem.isEmpty()) {
            context.events()
                    .warning(
                            pod,
                            "FenceUnguarded",
                            "The pod stays on this node if the node is lost: " + problem);
        }
        return obstacle.isEmpty();
    }

    private Optional<String> findObstacle(String uid) throws IOException, InterruptedException {
        Optional<String> shared = node.volumes().findSharedDisk(uid);
        if (shared.isPresent()) {
            return Optional.of("a pod that is not fenced also uses its volume " + shared.get());
        }
        if (watchdogRefresh.passed()) {
            refreshWatchdog();
        }
        if (watchdogProblem.isPresent() || history.tryRecord(Uptime.millis())) {
            return watchdogProblem;
        }
        return Optional.of(
                "the node was reset or lost power %d times in a row, so its watchdog stays off until it has run for an hour or %s is deleted"
                        .formatted(ResetHistory.RESETS_MAX, history.file()));
    }

    private void refreshWatchdog() throws InterruptedException {
        try {
            files.useWatchdog(node.watchdogs().require());
            watchdogProblem = Optional.empty();
        } catch (IOException e) {
            watchdogProblem = Optional.of("no watchdog: " + e.getMessage());
        }
        watchdogRefresh = Deadline.in(REFRESH);
    }
}
