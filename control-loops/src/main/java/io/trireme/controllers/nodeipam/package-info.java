/**
 * The node IPAM controller: assigns each node one pod CIDR from each configured cluster CIDR, in
 * {@code spec.podCIDRs}. The network plugin or kubelet allocates pod addresses from them. A node
 * that already has pod CIDRs keeps them. {@link ClusterCidrs} and {@link PodCidrPlan} are pure.
 */
package io.trireme.controllers.nodeipam;
