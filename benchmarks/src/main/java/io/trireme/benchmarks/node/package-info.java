/**
 * The agent beside the stock kubelet, kube-proxy and CoreDNS, on two nodes of one local cluster.
 */
package io.trireme.benchmarks.node;
