package io.trireme.protection.volume;

import com.google.common.collect.Sets;

import io.fabric8.kubernetes.api.model.Node;
import io.trireme.api.text.Sha256;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.common.loop.BackgroundLoop;
import io.trireme.common.loop.Backoff;
import io.trireme.config.ConfigException;
import io.trireme.config.admin.RejectedException;
import io.trireme.node.kubelet.volumecopy.VolumeWork;
import io.trireme.node.task.Deadline;
import io.trireme.node.task.Tasks;
import io.trireme.protection.volume.VolumeState.Stored;
import io.trireme.protection.volume.VolumeTask.Phase;
import io.trireme.store.StoreException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import tools.jackson.databind.node.JsonNodeFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The Raft leader's loop over the active tasks. Each server phase has a thread of its own, so a
 * bucket that hangs holds up no move.
 */
final class TaskDriver implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(TaskDriver.class);

    private static final Duration POLL = Duration.ofMillis(200);

    /** At most so many nodes upload at once, and each of them for one task. */
    static final int BACKUPS_MAX = 6;

    private final TaskSteps steps;
    private final VolumeState state;
    private final ApiClient client;
    private final Tasks threads = new Tasks();

    /** By task, the thread of its present phase. */
    private final Map<Stored<VolumeTask>, Thread> running = new HashMap<>();

    /** By node, the annotation that it has; empty until it was read in this term. */
    private Optional<Map<String, String>> announced = Optional.empty();

    TaskDriver(TaskSteps steps, ApiClient client) {
        this.steps = steps;
        this.state = steps.inventory().state();
        this.client = client;
    }

    void advance(List<Stored<VolumeTask>> tasks) throws InterruptedException {
        List<Stored<VolumeTask>> active =
                tasks.stream().filter(one -> one.value().active()).toList();
        running.forEach((task, thread) -> {
            if (!active.contains(task)) {
                thread.interrupt();
            }
        });
        running.values().removeIf(thread -> !thread.isAlive());
        Set<String> uploading =
                active.stream()
                        .filter(one ->
                                one.value().phase() == Phase.BACK_UP
                                        || (one.value().phase() == Phase.PREPARE
                                                && running.containsKey(one)))
                        .map(one -> one.value().node())
                        .collect(Collectors.toCollection(HashSet::new));
        for (Stored<VolumeTask> read : active) {
            VolumeTask task = read.value();
            VolumeTask judged =
                    (task.clusterId().equals(state.clusterId())
                                    ? steps.findLostNode(task)
                                    : Optional.of("the cluster was restored"))
                            .map(reason -> task.failed(reason, steps.clock().instant()))
                            .orElse(task);
            if (!judged.equals(task)) {
                var _ = state.replace(read, judged);
            } else if (task.findActor().isEmpty()
                    && !running.containsKey(read)
                    && (task.phase() != Phase.PREPARE
                            || (uploading.size() < BACKUPS_MAX && uploading.add(task.node())))) {
                running.put(read, threads.start("volume-task", () -> perform(read)));
            }
        }
        announce(active.stream().map(Stored::value).toList());
    }

    private void perform(Stored<VolumeTask> read) throws InterruptedException {
        VolumeTask task = read.value();
        var backoff = new Backoff(POLL, Duration.ofSeconds(3));
        var began = Deadline.now();
        while (true) {
            try {
                VolumeTask next = attempt(read);
                if (!next.equals(task)) {
                    var _ = state.replace(read, next);
                    return;
                }
            } catch (StoreException | ApiClientException e) {
                if (Thread.interrupted()) {
                    return;
                }
                log.atInfo()
                        .addKeyValue("claim", task.part().claimKey())
                        .addKeyValue("reason", e.getMessage())
                        .log("volume task will retry");
                Thread.sleep(backoff.next());
            }
            // The first seconds count towards an application's downtime.
            Thread.sleep(began.elapsed().toSeconds() < 30 ? POLL : POLL.multipliedBy(10));
        }
    }

    private VolumeTask attempt(Stored<VolumeTask> read) throws InterruptedException {
        try {
            return steps.perform(read);
        } catch (IOException | ConfigException | RejectedException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException("the task has changed");
            }
            return read.value().failed(BackgroundLoop.reason(e), steps.clock().instant());
        }
    }

    /** Changes an annotation of each Node whose assignments have changed, which wakes its agent. */
    private void announce(List<VolumeTask> active) throws InterruptedException {
        var assignments = new TreeMap<String, String>();
        for (VolumeTask task : active) {
            for (String node : new TreeSet<>(List.of(task.node(), task.target()))) {
                task.findAction(node)
                        .ifPresent(action ->
                                assignments.merge(node, task.id() + action, String::concat));
            }
        }
        assignments.keySet().removeIf(node -> steps.inventory().findNode(node).isEmpty());
        assignments.replaceAll((_, text) -> Sha256.hex(text).substring(0, 16));
        Map<String, String> before =
                announced.orElseGet(() -> steps.inventory().annotatedNodes(VolumeWork.CHANGED));
        announced = Optional.empty();
        for (String node : Sets.union(before.keySet(), assignments.keySet())) {
            if (!Objects.equals(before.get(node), assignments.get(node))
                    && steps.inventory().findNode(node).isPresent()) {
                var patch = JsonNodeFactory.instance.objectNode();
                patch.withObject("/metadata/annotations")
                        .put(VolumeWork.CHANGED, assignments.get(node));
                var _ =
                        client.resource(Node.class)
                                .patch(ObjectKey.clusterScoped(node), PatchType.MERGE, patch);
            }
        }
        announced = Optional.of(assignments);
    }

    @Override
    public void close() {
        threads.close();
    }
}
