/**
 * The node agent: it joins a cluster, keeps the node's certificates current, balances over the API
 * servers, and starts the kubelet, pod network, service proxy and cluster DNS.
 *
 * <p>Only the first join needs a bootstrap token and a control plane. The data directory holds what
 * a later start needs. The token is sent only to a server that the pinned CA has certified as an
 * API server.
 *
 * <p>Threads: one virtual thread checks the current API server, and one per certificate rotates it.
 */
package io.trireme.node.agent;
