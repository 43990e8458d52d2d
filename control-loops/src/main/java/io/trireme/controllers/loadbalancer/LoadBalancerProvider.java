package io.trireme.controllers.loadbalancer;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Service;

import java.util.List;

/**
 * A load balancer that brings traffic from outside the cluster to Services. One thread calls it.
 * The process may stop after any call, so a Service's status and the load balancer itself are the
 * only state. After an unchecked exception the Service is retried with a backoff.
 */
public interface LoadBalancerProvider {
    /** The result of {@link #ensure}. */
    sealed interface Outcome {
        /** The Service is reached at these IP addresses, the primary one first. */
        record Balanced(List<String> addresses) implements Outcome {}

        /** The Service cannot be served. The reason, without a full stop, becomes an Event. */
        record Refused(String why) implements Outcome {}
    }

    /**
     * Whether a Service has what {@link #ensure} would give it. It is called often, and must be
     * cheap.
     *
     * @param services all Services of the cluster, including this one
     */
    boolean isEnsured(Service service, List<Service> services);

    /** Creates or updates a Service's load balancer. Calling it again changes nothing. */
    Outcome ensure(Service service, List<Service> services) throws InterruptedException;

    /** Deletes a Service's load balancer, if there is one. */
    void remove(Service service) throws InterruptedException;

    /**
     * Sets the nodes that may get traffic. It is called before each {@link #isEnsured}, and all
     * Services are checked again when a node's addresses or exclusion change.
     */
    default void useNodes(List<Node> nodes) {}

    /**
     * Whether traffic reaches the nodes at their node ports ({@code ipMode: Proxy}), and not with
     * the load balancer's address as its destination ({@code VIP}).
     */
    default boolean isProxy() {
        return false;
    }
}
