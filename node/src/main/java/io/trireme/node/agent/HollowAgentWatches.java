package io.trireme.node.agent;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.client.ApiClient;
import io.trireme.client.events.EventRecorder;
import io.trireme.client.informer.EventHandler;
import io.trireme.client.informer.Informer;
import io.trireme.node.AgentWatch;
import io.trireme.node.kubelet.reference.ReferencedObjects;
import io.trireme.node.task.Tasks;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The watches that a real agent has and a hollow node lacks: each {@link AgentWatch}, and the
 * ConfigMaps and Secrets of its pods. They only load the servers.
 */
public final class HollowAgentWatches implements AutoCloseable {
    private final Tasks tasks = new Tasks();
    private final List<DiscardingWatch> discarding = new ArrayList<>();
    private final ReferencedObjects references;

    private HollowAgentWatches(ReferencedObjects references) {
        this.references = references;
    }

    /**
     * @param pods of a hollow node that also watches its own Node
     * @param nodesVersion of a list of the Nodes, which saves this node its own
     * @param random safe for all threads
     */
    public static HollowAgentWatches open(
            String nodeName,
            Informer<Pod> pods,
            Optional<String> nodesVersion,
            ApiClient client,
            RandomGenerator random) {
        ApiClient agent = client.withUserAgent("kubelet").through(PeerViewTransport::new);
        var watches =
                new HollowAgentWatches(
                        new ReferencedObjects(agent, EventRecorder.NONE, random, _ -> {}));
        for (AgentWatch<?> watch : AgentWatch.ALL) {
            if (!watch.equals(AgentWatch.OWN_PODS) && !watch.equals(AgentWatch.OWN_NODE)) {
                var version = nodesVersion.filter(_ -> watch.equals(AgentWatch.PEERS));
                var one = new DiscardingWatch(watch, nodeName, version, agent, random);
                watches.discarding.add(one);
                watches.tasks.start("watch-" + nodeName, one::run);
            }
        }
        pods.addHandler(watches.new PodHandler());
        return watches;
    }

    /** Waits until a server has accepted each watch, and returns false if one exceeds the limit. */
    public boolean awaitOpen(Duration limit) throws InterruptedException {
        for (DiscardingWatch watch : discarding) {
            if (!watch.awaitOpen(limit)) {
                return false;
            }
        }
        return true;
    }

    private final class PodHandler implements EventHandler<Pod> {
        @Override
        public void added(Pod pod) {
            references.track(pod);
        }

        @Override
        public void updated(Pod before, Pod after) {
            added(after);
            if (!before.getMetadata().getUid().equals(after.getMetadata().getUid())) {
                deleted(before);
            }
        }

        @Override
        public void deleted(Pod pod) {
            references.release(pod.getMetadata().getUid());
        }
    }

    @Override
    public void close() {
        references.close();
        tasks.close();
    }
}
