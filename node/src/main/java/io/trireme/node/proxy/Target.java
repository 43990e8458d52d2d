package io.trireme.node.proxy;

import java.util.List;

/** The treatment of a new connection to a frontend. */
sealed interface Target {
    /** The Service has no endpoints. */
    record Reject() implements Target {}

    /** The Service has endpoints, but the traffic policy is Local and none is on this node. */
    record Drop() implements Target {}

    /** One of the backends is chosen at random. There is at least one. */
    record Balance(List<Backend> backends, Masquerade masquerade) implements Target {}

    /** The connections whose source becomes the node, so that replies come back through it. */
    enum Masquerade {
        ALWAYS,
        UNLESS_POD,
        NEVER
    }
}
