/**
 * The connect subresources: pod log, exec, attach and port-forward, and the node, pod and service
 * proxies. This package resolves and validates the target, with Kubernetes' error messages. {@code
 * apiserver.upstream} then forwards the bytes between the client and the target. Runs on the
 * request's thread.
 */
package io.trireme.apiserver.registry.connect;
