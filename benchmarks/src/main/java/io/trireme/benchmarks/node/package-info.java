/**
 * Benchmarks on nodes with containerd: the agent beside the stock kubelet, kube-proxy and CoreDNS,
 * and the failover after a power cut.
 */
package io.trireme.benchmarks.node;
