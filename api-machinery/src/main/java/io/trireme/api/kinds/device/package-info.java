/**
 * The kinds of resource.k8s.io (dynamic resource allocation, KEP-4381): the devices that nodes
 * offer, device classes, and claims with their status. {@link DeviceRules} is the entry point.
 */
package io.trireme.api.kinds.device;
