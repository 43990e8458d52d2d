/**
 * The node agent. Kubelet, pod network, service proxy and cluster DNS are packages of their own;
 * each is opened with its configuration and a {@link io.trireme.node.NodeContext}, and closing one
 * leaves containers, routes and Service rules in place.
 */
package io.trireme.node;
