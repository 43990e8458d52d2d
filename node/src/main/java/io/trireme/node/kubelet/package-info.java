/**
 * The kubelet: it runs the pods that are bound to its node through a container runtime, and reports
 * their status and the node's. It keeps no state that it cannot rebuild from the API and the
 * runtime, so it can be killed at any point.
 */
package io.trireme.node.kubelet;
