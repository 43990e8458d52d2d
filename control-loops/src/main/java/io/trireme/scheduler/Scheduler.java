package io.trireme.scheduler;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.pod.PodStates;
import io.trireme.client.ApiClient;
import io.trireme.client.Fence;
import io.trireme.client.ObjectKey;
import io.trireme.client.events.ApiEventRecorder;
import io.trireme.client.informer.EventHandler;
import io.trireme.client.informer.Informer;
import io.trireme.client.informer.RequiredInformers;
import io.trireme.client.informer.SharedInformers;
import io.trireme.controllers.cache.TokenVolume;
import io.trireme.election.LeaderElector;
import io.trireme.election.Leadership;
import io.trireme.election.LeadershipListener;
import io.trireme.scheduler.core.ClusterNodes;
import io.trireme.scheduler.core.PodRequest;
import io.trireme.scheduler.queue.SchedulingQueue;
import io.trireme.scheduler.volume.VolumeCaches;

import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.random.RandomGenerator;

/**
 * The scheduler of one server. Its caches and queue are filled on standby too; pods are decided and
 * bound only during a term as leader, by a {@link SchedulingTerm}.
 */
public final class Scheduler implements AutoCloseable {
    private static final String USER_AGENT = "kube-scheduler";

    private final SchedulerConfig config;
    private final ApiClient client;
    private final InstantSource clock;
    private final RandomGenerator random;
    private final MetricRegistry metrics;
    private final SharedInformers informers;

    /** Whether the informers end with this scheduler. */
    private final boolean ownsInformers;

    private final RequiredInformers required;
    private final Informer<Pod> pods;
    private final ClusterNodes nodes = new ClusterNodes();
    private final SchedulingQueue queue = new SchedulingQueue(System::nanoTime);
    private final VolumeCaches volumes;

    /** One for the decisions and one for each binding, of whichever term. */
    private final Semaphore permits;

    private LeaderElector elector;

    /** On the Lease, without the fence that those of a term have. */
    private ApiEventRecorder leaderEvents;

    private SchedulingTerm term;
    private ApiEventRecorder events;

    private Scheduler(
            SchedulerConfig config,
            ApiClient client,
            SharedInformers informers,
            boolean ownsInformers,
            InstantSource clock,
            RandomGenerator random,
            MetricRegistry metrics) {
        this.config = config;
        this.client = client;
        this.clock = clock;
        this.random = random;
        this.metrics = metrics;
        this.permits = new Semaphore(1 + config.bindingsMax());
        this.informers = informers;
        this.ownsInformers = ownsInformers;
        this.required = new RequiredInformers(informers);
        this.pods = required.informer(Pod.class);
        this.volumes = VolumeCaches.of(required, queue::clusterChanged);
    }

    /** Starts its caches, and to stand for election. */
    public static Scheduler open(
            SchedulerConfig config,
            ApiClient client,
            InstantSource clock,
            RandomGenerator random,
            MetricRegistry metrics) {
        ApiClient named = client.withUserAgent(USER_AGENT);
        var informers = new SharedInformers(named, random, metrics);
        informers.drop(Pod.class, TokenVolume::drop);
        var scheduler = new Scheduler(config, named, informers, true, clock, random, metrics);
        scheduler.start();
        return scheduler;
    }

    /**
     * Stands for election with the caches of another part of the process, most of all its pods.
     *
     * @param informers stay open until this scheduler is closed
     */
    public static Scheduler open(
            SchedulerConfig config,
            ApiClient client,
            SharedInformers informers,
            InstantSource clock,
            RandomGenerator random,
            MetricRegistry metrics) {
        ApiClient named = client.withUserAgent(USER_AGENT);
        var scheduler = new Scheduler(config, named, informers, false, clock, random, metrics);
        scheduler.start();
        return scheduler;
    }

    private void start() {
        pods.addHandler(new PodHandler());
        required.informer(Node.class).addHandler(new NodeHandler());
        metrics.gauge("scheduler_pending_pods", () -> queue::size);
        informers.start();
        leaderEvents = ApiEventRecorder.open(client, config.schedulerName(), "", clock, metrics);
        elector =
                LeaderElector.open(
                        config.election(),
                        client,
                        clock,
                        random,
                        metrics,
                        new Terms(),
                        leaderEvents);
    }

    /** Who leads the schedulers, as far as this one knows. */
    public Leadership leadership() {
        return elector.leadership();
    }

    /** Lets another server lead, if one takes the lease; see {@link LeaderElector#resign}. */
    public void resign() {
        elector.resign();
    }

    @Override
    public void close() {
        elector.close();
        leaderEvents.close();
        queue.close();
        if (ownsInformers) {
            informers.close();
        }
    }

    /** Starts and ends a term; called by the elector's one thread. */
    private final class Terms implements LeadershipListener {
        @Override
        public void started(Fence fence) {
            var fenced = client.withFence(fence);
            events = ApiEventRecorder.open(fenced, config.schedulerName(), "", clock, metrics);
            term =
                    SchedulingTerm.start(
                            new TermParts(
                                    config, fenced, events, required, pods, volumes, nodes, queue,
                                    permits, clock, metrics));
        }

        @Override
        public void stopped() {
            term.close();
            events.close();
            queue.reset();
        }
    }

    private boolean isOurs(Pod pod) {
        String name = pod.getSpec().getSchedulerName();
        return Objects.equals(
                name == null ? SchedulerConfig.DEFAULT_NAME : name, config.schedulerName());
    }

    static boolean isBound(Pod pod) {
        return !PodStates.node(pod).isEmpty();
    }

    private static boolean isGated(Pod pod) {
        var gates = pod.getSpec().getSchedulingGates();
        return gates != null && !gates.isEmpty();
    }

    /** Feeds nodes and queue from the watch; runs on the informer's thread. */
    private final class PodHandler implements EventHandler<Pod> {
        @Override
        public void added(Pod pod) {
            ObjectKey key = ObjectKey.of(pod);
            if (isBound(pod)) {
                queue.remove(key);
                if (PodStates.finished(pod)) {
                    release(key);
                } else {
                    nodes.place(PodRequest.of(pod), PodStates.node(pod));
                }
            } else if (PodStates.finished(pod)
                    || pod.getMetadata().getDeletionTimestamp() != null) {
                queue.remove(key);
            } else if (isOurs(pod) && !isGated(pod)) {
                queue.add(key, PodRequest.of(pod).priority());
            }
        }

        @Override
        public void updated(Pod before, Pod after) {
            if (!Objects.equals(before.getMetadata().getUid(), after.getMetadata().getUid())) {
                deleted(before);
            }
            added(after);
            if (!isBound(after) && !Objects.equals(before.getSpec(), after.getSpec())) {
                queue.clusterChanged();
            }
        }

        @Override
        public void deleted(Pod pod) {
            ObjectKey key = ObjectKey.of(pod);
            queue.remove(key);
            release(key);
        }

        private void release(ObjectKey key) {
            if (nodes.nodeOf(key).isPresent()) {
                nodes.release(key);
                queue.clusterChanged();
            }
        }
    }

    private final class NodeHandler implements EventHandler<Node> {
        @Override
        public void added(Node node) {
            nodes.put(node);
            queue.clusterChanged();
        }

        @Override
        public void updated(Node before, Node after) {
            nodes.put(after);
            if (matters(before, after)) {
                queue.clusterChanged();
            }
        }

        @Override
        public void deleted(Node node) {
            nodes.remove(node);
        }

        /** A heartbeat changes nothing that a filter looks at. */
        private static boolean matters(Node before, Node after) {
            return !Objects.equals(before.getSpec(), after.getSpec())
                    || !Objects.equals(
                            before.getMetadata().getLabels(), after.getMetadata().getLabels())
                    || !Objects.equals(allocatable(before), allocatable(after));
        }

        private static Object allocatable(Node node) {
            return node.getStatus() == null ? List.of() : node.getStatus().getAllocatable();
        }
    }
}
