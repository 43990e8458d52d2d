/**
 * Networking kinds: Services with their addresses, ports and load balancers, EndpointSlices,
 * Ingresses, NetworkPolicies and address ranges. The registry allocates a Service's addresses.
 */
package io.trireme.api.kinds.network;
