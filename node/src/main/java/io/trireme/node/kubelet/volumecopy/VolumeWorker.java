package io.trireme.node.kubelet.volumecopy;

import io.fabric8.kubernetes.api.model.Node;
import io.trireme.client.ObjectKey;
import io.trireme.client.informer.Informer;
import io.trireme.common.loop.BackgroundLoop;
import io.trireme.common.loop.Step;
import io.trireme.common.loop.Wakeup;
import io.trireme.common.loop.Work;
import io.trireme.node.AgentWatch;
import io.trireme.node.NodeContext;
import io.trireme.node.cri.ContainerRuntime;
import io.trireme.node.http.PeerConnection;
import io.trireme.node.kubelet.cgroup.PodPauses;
import io.trireme.node.kubelet.eviction.EvictionConfig;
import io.trireme.node.kubelet.volume.Blocking;
import io.trireme.node.kubelet.volume.LocalVolumeDirectories;
import io.trireme.node.kubelet.volume.NodeChanges;
import io.trireme.node.kubelet.volumecopy.VolumeWork.Action;
import io.trireme.node.kubelet.volumecopy.VolumeWork.Assignment;
import io.trireme.node.kubelet.volumecopy.VolumeWork.Result;
import io.trireme.node.kubelet.wiring.Kubelet;
import io.trireme.node.task.Tasks;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Follows the node's assignments, each on a thread of its own. It asks the servers only while the
 * Node's annotation says that there are some, or something of an earlier one is left.
 */
public final class VolumeWorker implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(VolumeWorker.class);
    private static final Duration RETRY = Duration.ofSeconds(2);
    private static final Duration BUSY_PERIOD = Duration.ofSeconds(10);
    private static final Duration IDLE_PERIOD = Duration.ofHours(1);

    /**
     * The node's ways to the servers and to other nodes.
     *
     * @param credentialFile holds the client certificate and its key
     * @param servers the API servers that are up, in a random order; never empty
     */
    public record Access(
            Path caFile,
            Path credentialFile,
            Supplier<List<URI>> servers,
            PeerConnection.Tls peers) {}

    private record Attempt(Action action, Thread thread) {}

    private final ObjectKey nodeKey;
    private final Informer<Node> nodes;
    private final VolumeRoutesClient servers;
    private final LocalVolumeDirectories volumes;
    private final VolumeActions actions;
    private final Tasks tasks = new Tasks();
    private final Wakeup follower = new Wakeup();
    private final Wakeup reporter = new Wakeup();

    /** By task. An attempt stays until its assignment has changed. The follower owns the map. */
    private final Map<String, Attempt> attempts = new HashMap<>();

    private VolumeWorker(NodeContext context, VolumeRoutesClient servers, VolumeActions actions) {
        this.nodeKey = ObjectKey.clusterScoped(context.nodeName());
        this.nodes = context.informer(AgentWatch.OWN_NODE);
        this.servers = servers;
        this.volumes = actions.volumes();
        this.actions = actions;
    }

    /** Lets the pods run that an earlier agent has left paused, and starts the threads. */
    public static VolumeWorker open(
            NodeContext context,
            LocalVolumeDirectories volumes,
            Kubelet kubelet,
            ContainerRuntime runtime,
            EvictionConfig eviction,
            Access access)
            throws IOException {
        PodPauses pauses = kubelet.pauses();
        for (String volume : volumes.names()) {
            pauses.resume(volumes.podUids(volume));
        }
        var servers = new VolumeRoutesClient(context.client());
        var reserve = new DiskReserve(volumes.directory(), eviction);
        var actions =
                new VolumeActions(
                        volumes,
                        kubelet,
                        new BackupHooks(runtime),
                        new Staging(pauses, reserve, Staging.PAUSE_MAX),
                        new Repositories(access, context.nodeName()),
                        new VolumeTransfer(servers, volumes, access.peers()));
        var worker = new VolumeWorker(context, servers, actions);
        worker.start("volume-assignments", worker.follower, worker::follow);
        worker.start("volume-usage", worker.reporter, new UsageReporter(servers, volumes)::report);
        return worker;
    }

    /** The sending end of moves, for the kubelet's server. */
    public VolumeTransfer transfer() {
        return actions.transfer();
    }

    private void start(String name, Wakeup wakeup, Step step) {
        nodes.addHandler(new NodeChanges(wakeup));
        tasks.start(name, () -> BackgroundLoop.repeat(step, RETRY, wakeup));
    }

    private Duration follow() throws IOException, InterruptedException {
        Set<String> leftovers = Blocking.read(volumes::workTasks);
        boolean assigned =
                nodes.find(nodeKey)
                        .filter(node ->
                                node.getMetadata().getAnnotations().containsKey(VolumeWork.CHANGED))
                        .isPresent();
        if (!assigned && attempts.isEmpty() && leftovers.isEmpty()) {
            return IDLE_PERIOD;
        }
        Map<String, Assignment> wanted =
                servers.assignments().stream()
                        .collect(Collectors.toMap(Assignment::task, one -> one));
        for (var entry : Map.copyOf(attempts).entrySet()) {
            Assignment now = wanted.get(entry.getKey());
            Attempt attempt = entry.getValue();
            if (now == null ? attempt.action() != Action.WAIT : now.action() != attempt.action()) {
                attempt.thread().interrupt();
                attempt.thread().join(Duration.ofSeconds(1));
            } else if (now != null) {
                continue;
            }
            if (!attempt.thread().isAlive()) {
                attempts.remove(entry.getKey());
            }
        }
        wanted.forEach((task, assignment) ->
                attempts.computeIfAbsent(
                        task, _ -> begin(assignment.action(), () -> attempt(assignment))));
        leftovers.forEach(task ->
                attempts.computeIfAbsent(task, _ -> begin(Action.WAIT, () -> removeWork(task))));
        return BUSY_PERIOD;
    }

    private Attempt begin(Action action, Work work) {
        return new Attempt(action, tasks.start("volume-task", work));
    }

    private void attempt(Assignment assignment) throws InterruptedException {
        if (assignment.action() == Action.WAIT || assignment.action() == Action.SEND) {
            return;
        }
        Supplier<Result> result;
        try {
            result = actions.perform(assignment);
        } catch (IOException | RuntimeException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException("the assignment has ended");
            }
            String reason = BackgroundLoop.reason(e);
            log.atWarn()
                    .addKeyValue("action", assignment.action())
                    .addKeyValue("volumes", assignment.volumes())
                    .addKeyValue("reason", reason)
                    .log("local volume task failed");
            result = () -> Result.of(assignment, reason, false);
        }
        reporter.signal();
        Supplier<Result> outcome = result;
        Step report =
                () -> {
                    servers.post(VolumeWork.RESULTS, outcome.get());
                    return Step.LAST;
                };
        BackgroundLoop.repeat(report, RETRY, new Wakeup());
        follower.signal();
    }

    private void removeWork(String task) {
        try {
            volumes.removeWork(task);
        } catch (IOException e) {
            log.atWarn().setCause(e).log("cannot remove a volume's work directory, will retry");
        }
    }

    @Override
    public void close() {
        tasks.close();
    }
}
