/**
 * The parts that all kinds of kubelet plugins share: discovery in {@code plugins_registry}, gRPC
 * over Unix sockets, and the records of what a plugin gave to a pod.
 *
 * <p>Each registration socket has a virtual thread, and each call has a connection and a deadline.
 * So a plugin that hangs delays only its own callers.
 */
package io.trireme.node.kubelet.plugin;
