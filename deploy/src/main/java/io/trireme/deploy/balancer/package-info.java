/**
 * A TCP load balancer for the API servers. It forwards bytes, so TLS and client certificates work
 * end to end. Each connection has three virtual threads: one per direction and one that closes it.
 * Each backend has a thread that probes {@code /readyz}.
 *
 * <p>A backend whose {@link io.trireme.deploy.balancer.Health} is worse than another's gets no new
 * connections. Its existing connections are closed so that clients reconnect to a healthier server,
 * each as soon as no response would be lost ({@link io.trireme.deploy.balancer.InFlightTracker}).
 * While all backends are equally unhealthy, they keep their connections.
 */
package io.trireme.deploy.balancer;
