/**
 * The service load balancer controller. It keeps each Service of type LoadBalancer in step with a
 * {@link LoadBalancerProvider}, and guards it with a finalizer until the provider has cleaned up.
 * The servers run it for Services without a class, with a provider that allocates from an {@link
 * AddressPool}; the agents announce those addresses. {@link LoadBalancerController} runs it in
 * another process for one class, with a provider such as {@link HaproxyProvider}.
 */
package io.trireme.controllers.loadbalancer;
