/**
 * Probes and lifecycle hooks: commands, HTTP requests, TCP connections and gRPC health checks. Each
 * probe of a running container has a virtual thread.
 */
package io.trireme.node.kubelet.probe;
