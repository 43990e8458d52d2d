/**
 * A kubelet for tests, which implements the real streaming protocols: TLS with client certificates,
 * WebSocket in Kubernetes' versions 4 and 5, SPDY/3.1, and SPDY within a WebSocket. Its containers
 * are simulated.
 */
package io.trireme.apiserver.kubelet;
