/**
 * The TTL controller: sets the annotation {@code node.alpha.kubernetes.io/ttl}, the number of
 * seconds for which a kubelet may cache Secrets and ConfigMaps. It grows with the number of nodes.
 * Kubelets that watch those objects do not need it. {@link TtlPlan} is pure.
 */
package io.trireme.controllers.ttl;
