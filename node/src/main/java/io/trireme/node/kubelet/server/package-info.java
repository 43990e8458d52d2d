/**
 * The kubelet's HTTPS server: pods, health, metrics, statistics, container logs, exec, attach and
 * port-forward.
 *
 * <p>Every request is authenticated and authorized before it is routed. Each runs on a virtual
 * thread, and a stream has a second one for the client's direction. Streams are copied in bounded
 * pieces between blocking ends, so the slower side holds the other back.
 *
 * <p>The runtime's streaming server speaks SPDY, and WebSockets up to {@code v4.channel.k8s.io};
 * those pass through. {@code v5.channel.k8s.io} is translated to SPDY, and SPDY that is tunnelled
 * in a WebSocket is unwrapped (KEP-4006).
 */
package io.trireme.node.kubelet.server;
