/**
 * The service load balancer controller: assigns an external address to each Service of type
 * LoadBalancer. The finalizer {@code service.kubernetes.io/load-balancer-cleanup} keeps the address
 * assigned until the Service is deleted. A {@link LoadBalancerProvider} supplies the addresses; the
 * built-in one allocates them from a configured {@link AddressPool}. Routing their traffic to the
 * cluster (ARP, BGP, static routes) is left to the network.
 */
package io.trireme.controllers.loadbalancer;
