package io.trireme.scheduler;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiStream;
import io.trireme.client.ApiTransport;
import io.trireme.client.Fence;
import io.trireme.client.events.ApiEventRecorder;
import io.trireme.client.informer.Informer;
import io.trireme.client.informer.RequiredInformers;
import io.trireme.client.informer.SharedInformers;
import io.trireme.controllers.cache.TokenVolume;
import io.trireme.election.LeaderElector;
import io.trireme.election.Leadership;
import io.trireme.election.LeadershipListener;
import io.trireme.scheduler.framework.DisplacedPod;
import io.trireme.scheduler.framework.Evaluation;
import io.trireme.scheduler.framework.NodeLossEvaluator;
import io.trireme.scheduler.framework.PodEvaluator;
import io.trireme.scheduler.framework.SchedulerObserver;
import io.trireme.scheduler.framework.SchedulerPolicy;

import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * The scheduler of one server. Its cache and queue are kept current on a standby too; pods are
 * decided and bound only during a term as leader. Every {@code open} throws an
 * IllegalArgumentException for an unknown plugin or a bad plugin argument.
 */
public final class Scheduler implements PodEvaluator, NodeLossEvaluator, AutoCloseable {
    private static final String USER_AGENT = "kube-scheduler";

    private final SchedulerConfig config;
    private final ApiClient client;
    private final InstantSource clock;
    private final MetricRegistry metrics;
    private final Informer<Pod> pods;
    private final SchedulingLoop loop;

    /** The informers, if they end with this scheduler. */
    private Optional<SharedInformers> ownInformers = Optional.empty();

    private LeaderElector elector;
    private volatile Optional<SchedulingTerm> term = Optional.empty();

    /** On the Lease, without the fence that those of a term have. */
    private ApiEventRecorder leaderEvents;

    private Scheduler(
            SchedulerConfig config,
            ApiClient client,
            SchedulingLoop loop,
            InstantSource clock,
            MetricRegistry metrics) {
        this.config = config;
        this.client = client.withUserAgent(USER_AGENT);
        this.clock = clock;
        this.metrics = metrics;
        this.loop = loop;
        this.pods = loop.informers().informer(Pod.class);
    }

    /** Starts its own informers and joins the election. */
    public static Scheduler open(
            SchedulerConfig config,
            ApiClient client,
            InstantSource clock,
            RandomGenerator random,
            MetricRegistry metrics) {
        var informers = new SharedInformers(client.withUserAgent(USER_AGENT), random, metrics);
        informers.drop(Pod.class, TokenVolume::drop);
        Scheduler scheduler = open(config, client, informers, clock, random, metrics);
        scheduler.ownInformers = Optional.of(informers);
        return scheduler;
    }

    /**
     * Joins the election with the informers of another part of the process.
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
        return open(
                config, client, informers, clock, random, metrics, new RegistryMetrics(metrics));
    }

    /**
     * @param observer takes the place of the {@code scheduler_*} metrics in the registry
     */
    public static Scheduler open(
            SchedulerConfig config,
            ApiClient client,
            SharedInformers informers,
            InstantSource clock,
            RandomGenerator random,
            MetricRegistry metrics,
            SchedulerObserver observer) {
        // The generator need not be thread-safe, so the scheduling thread gets its own.
        var loop =
                new SchedulingLoop(
                        config.policy(),
                        new RequiredInformers(informers),
                        observer,
                        clock,
                        new SplittableRandom(random.nextLong()));
        var scheduler = new Scheduler(config, client, loop, clock, metrics);
        loop.start();
        informers.start();
        scheduler.joinElection(random);
        return scheduler;
    }

    /**
     * Creates a policy's plugins without starting anything.
     *
     * @throws IllegalArgumentException naming an unknown plugin or a bad argument
     */
    public static void validate(SchedulerPolicy policy) {
        var random = new SplittableRandom(0);
        try (var informers =
                new SharedInformers(
                        new ApiClient(new NoTransport()), random, new MetricRegistry())) {
            var _ =
                    new SchedulingLoop(
                            policy,
                            new RequiredInformers(informers),
                            SchedulerObserver.NONE,
                            InstantSource.system(),
                            random);
        }
    }

    private void joinElection(RandomGenerator random) {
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

    /** The leader of the schedulers, as far as this one knows. */
    public Leadership leadership() {
        return elector.leadership();
    }

    /**
     * Whether informers are still reading their initial state. It takes no Lease until they have.
     */
    public boolean isLoading() {
        return loop.informers().isLoading();
    }

    /** The cause, if this scheduler leads and gets no work done. */
    public Optional<String> findStall() {
        return term.flatMap(current -> loop.informers().findFailure().or(current::findStall));
    }

    /** Lets another server lead, if one takes the lease; see {@link LeaderElector#resign}. */
    public void resign() {
        elector.resign();
    }

    @Override
    public Evaluation evaluate(Pod pod) throws InterruptedException {
        return loop.evaluate(pod);
    }

    @Override
    public List<DisplacedPod> evaluateLoss(
            String nodeName, Function<Pod, Optional<String>> fenceObstacle)
            throws InterruptedException {
        return loop.evaluateLoss(nodeName, fenceObstacle);
    }

    @Override
    public void close() {
        elector.close();
        leaderEvents.close();
        loop.close();
        ownInformers.ifPresent(SharedInformers::close);
    }

    /** Starts and ends a term; called by the elector's one thread. */
    private final class Terms implements LeadershipListener {
        @Override
        public boolean isReady() {
            return !isLoading();
        }

        @Override
        public void started(Fence fence) {
            var next =
                    new SchedulingTerm(
                            config, client.withFence(fence), pods, clock, metrics, loop::wake);
            term = Optional.of(next);
            loop.beginTerm(next);
        }

        @Override
        public void stopped() {
            term.ifPresent(SchedulingTerm::close);
            term = Optional.empty();
            loop.endTerm();
        }
    }

    /** The transport of informers that are never started. */
    private static final class NoTransport implements ApiTransport {
        @Override
        public void close() {}

        @Override
        public ApiResponse call(ApiCall call) {
            throw new IllegalStateException("a plugin's factory must not call the API server");
        }

        @Override
        public ApiStream stream(ApiCall call) {
            throw new IllegalStateException("a plugin's factory must not call the API server");
        }
    }
}
