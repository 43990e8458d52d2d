package io.trireme.controllers;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.client.ApiClient;
import io.trireme.client.Fence;
import io.trireme.client.ObjectKey;
import io.trireme.client.events.ApiEventRecorder;
import io.trireme.client.informer.SharedInformers;
import io.trireme.controllers.cache.MetadataCaches;
import io.trireme.controllers.cache.TokenVolume;
import io.trireme.election.LeaderElector;
import io.trireme.election.Leadership;
import io.trireme.election.LeadershipListener;

import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * All controllers of a server. The caches are always warm. The workers run only while this manager
 * holds the Lease, and each of their writes carries the term's fence. Losing the Lease stops only
 * the workers. Closing releases the Lease immediately.
 */
public final class ControllerManager implements AutoCloseable {
    private static final String USER_AGENT = "kube-controller-manager";

    private final SharedInformers informers;
    private final MetadataCaches metadata;
    private final List<Controller> controllers;
    private final Terms terms;
    private final LeaderElector elector;

    /** Records Events on the Lease. Each term has its own fenced recorders. */
    private final ApiEventRecorder events;

    private final StandbyQueues standby;
    private final StandbyWarmUp rehearsal;

    private ControllerManager(
            SharedInformers informers,
            MetadataCaches metadata,
            Terms terms,
            LeaderElector elector,
            ApiEventRecorder events,
            StandbyWarmUp rehearsal) {
        this.informers = informers;
        this.metadata = metadata;
        this.terms = terms;
        this.controllers = terms.controllers;
        this.elector = elector;
        this.events = events;
        this.rehearsal = rehearsal;
        this.standby =
                new StandbyQueues(
                        controllers.stream().map(Controller::loop).toList(),
                        () -> {
                            informers.replay();
                            metadata.replay();
                        },
                        () -> !elector.leadership().leading());
    }

    /**
     * Starts the caches and joins the election.
     *
     * @param client of the user {@code system:kube-controller-manager}; it feeds the caches, holds
     *     the Lease and impersonates each controller's service account
     * @param random must differ between starts of the process
     */
    public static ControllerManager open(
            ControllerManagerConfig config,
            ApiClient client,
            InstantSource clock,
            RandomGenerator random,
            MetricRegistry metrics) {
        return open(config, client, clock, random, metrics, () -> {});
    }

    /**
     * Starts the caches and joins the election, with an action for the start of each term.
     *
     * @param beforeTerm runs on the elector's thread before the controllers start, and must not
     *     block. If it throws, the manager releases the Lease.
     */
    public static ControllerManager open(
            ControllerManagerConfig config,
            ApiClient client,
            InstantSource clock,
            RandomGenerator random,
            MetricRegistry metrics,
            Runnable beforeTerm) {
        ApiClient named = client.withUserAgent(USER_AGENT);
        var informers = new SharedInformers(named, random, metrics);
        informers.drop(Pod.class, TokenVolume::drop);
        var metadata = new MetadataCaches(named, informers, random, metrics);
        List<Controller> controllers = Controllers.make(config, informers, metadata, metrics);
        informers.start();
        metadata.start();
        var rehearsal =
                new StandbyWarmUp(
                        controllers,
                        named,
                        new ObjectKey(config.election().namespace(), config.election().leaseName()),
                        clock);
        var terms =
                new Terms(
                        controllers,
                        fence -> {
                            beforeTerm.run();
                            var term =
                                    ControllerTerm.begin(controllers, named, fence, clock, metrics);
                            // Stop the warm-up last, or its exiting threads would run first.
                            rehearsal.close();
                            return term;
                        });
        var events = ApiEventRecorder.open(named, USER_AGENT, "", clock, metrics);
        var elector =
                LeaderElector.open(config.election(), named, clock, random, metrics, terms, events);
        var manager = new ControllerManager(informers, metadata, terms, elector, events, rehearsal);
        manager.standby.start();
        manager.rehearsal.start();
        return manager;
    }

    /** The current leader, as far as this manager knows. */
    public Leadership leadership() {
        return elector.leadership();
    }

    /**
     * Whether informers are still reading their initial state. It takes no Lease until they have.
     */
    public boolean isLoading() {
        return !terms.isReady();
    }

    /** The cause, if this manager leads and one of its controllers gets no work done. */
    public Optional<String> findStall() {
        return terms.current.flatMap(ControllerTerm::findStall);
    }

    /**
     * Transfers leadership to another server, if one takes the Lease; see {@link
     * LeaderElector#resign}.
     */
    public void resign() {
        elector.resign();
    }

    /**
     * The caches, which other components of this process may share. They are closed with this
     * manager.
     */
    public SharedInformers informers() {
        return informers;
    }

    /** Stops the workers, releases the Lease and stops all threads. It is idempotent. */
    @Override
    public void close() {
        rehearsal.close();
        elector.close();
        events.close();
        standby.close();
        controllers.reversed().forEach(one -> one.loop().close());
        metadata.close();
        informers.close();
    }

    /** The listener that starts and ends terms, on the elector's thread. */
    private static final class Terms implements LeadershipListener {
        private final List<Controller> controllers;
        private final Function<Fence, ControllerTerm> begin;
        private volatile Optional<ControllerTerm> current = Optional.empty();

        Terms(List<Controller> controllers, Function<Fence, ControllerTerm> begin) {
            this.controllers = controllers;
            this.begin = begin;
        }

        @Override
        public boolean isReady() {
            return controllers.stream().noneMatch(one -> one.caches().isLoading());
        }

        @Override
        public void started(Fence fence) {
            current = Optional.of(begin.apply(fence));
        }

        @Override
        public void stopped() {
            current.ifPresent(ControllerTerm::end);
            current = Optional.empty();
        }
    }
}
