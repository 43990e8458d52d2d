package io.trireme.controllers.loadbalancer;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Service;
import io.trireme.api.names.Names;
import io.trireme.client.ApiClient;
import io.trireme.client.events.ApiEventRecorder;
import io.trireme.client.informer.SharedInformers;
import io.trireme.controllers.loop.ControlLoop;
import io.trireme.controllers.loop.LeaderTerm;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Random;

/**
 * The load balancer controller of one {@code loadBalancerClass}, in a process of its own. It has no
 * leader election, so run one for each class.
 */
public final class LoadBalancerController implements AutoCloseable {
    private static final Duration SYNC_TIMEOUT = Duration.ofMinutes(1);

    private final SharedInformers informers;
    private final ApiEventRecorder events;
    private final ControlLoop loop;
    private final ControlLoop.Running worker;

    private LoadBalancerController(
            SharedInformers informers, ControlLoop loop, ApiClient client, MetricRegistry metrics) {
        var clock = InstantSource.system();
        this.informers = informers;
        this.loop = loop;
        this.events = ApiEventRecorder.open(client, loop.component(), "", clock, metrics);
        this.worker = loop.start(new LeaderTerm(client, events, clock));
    }

    /**
     * Returns once the controller has all Services and Nodes, and is at work.
     *
     * @param loadBalancerClass such as {@code example.org/balancer}; also the name of the finalizer
     * @throws IllegalArgumentException if the class has another form
     * @throws IOException if the Services and Nodes cannot be listed within a minute
     */
    public static LoadBalancerController open(
            ApiClient client, String loadBalancerClass, LoadBalancerProvider provider)
            throws IOException, InterruptedException {
        if (!loadBalancerClass.contains("/") || !Names.qualifiedName(loadBalancerClass).isEmpty()) {
            throw new IllegalArgumentException(
                    "the class \"" + loadBalancerClass + "\" must be like example.org/balancer");
        }
        var metrics = new MetricRegistry();
        var informers = new SharedInformers(client, new Random(), metrics);
        ControlLoop loop =
                LoadBalancerLoop.of(
                        new LoadBalancerLoop.Scope(
                                informers.informer(Service.class),
                                informers.informer(Node.class),
                                Optional.of(loadBalancerClass)),
                        provider,
                        metrics);
        try {
            informers.start();
            if (!informers.awaitSynced(SYNC_TIMEOUT)) {
                throw new IOException(
                        "cannot list "
                                + informers.unsynced()
                                + "; check the servers and the permissions");
            }
            return new LoadBalancerController(informers, loop, client, metrics);
        } catch (IOException | InterruptedException | RuntimeException e) {
            loop.close();
            informers.close();
            throw e;
        }
    }

    /** Stops the controller, and leaves the load balancers as they are. */
    @Override
    public void close() {
        worker.close();
        events.close();
        loop.close();
        informers.close();
    }
}
