/**
 * The sources of usage: kubelets, which are scraped, and hollow nodes, whose usage is computed from
 * the watch cache when a client asks.
 *
 * <p>Each kubelet has a virtual thread that alone writes its node's state, so a slow or broken
 * kubelet affects no other node. A pod's usage is taken only from the node that it is bound to.
 */
package io.trireme.metrics.source;
