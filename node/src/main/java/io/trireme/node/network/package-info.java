/**
 * The pod network: the CNI configuration of this node, routes to the pods of other nodes, and the
 * masquerading of traffic that leaves the cluster.
 *
 * <p>{@code NetworkPlan} is the pure core. {@code PodNetwork} has one thread, which compares the
 * plan with the kernel and changes only what differs. It owns the bridge, the VXLAN or WireGuard
 * device, the nftables tables {@code inet trireme-network} and {@code inet trireme-wireguard}, and
 * the routes and routing rules that carry its protocol number. The CNI plugins create the pods'
 * devices and assign their addresses. A second thread, in {@code HostPortRepair}, restores the
 * rules of the portmap plugin.
 */
package io.trireme.node.network;
