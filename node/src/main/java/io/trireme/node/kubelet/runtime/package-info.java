/**
 * The kubelet's view of the container runtime: whether it is healthy, which pods changed in it, and
 * what it holds for one pod.
 */
package io.trireme.node.kubelet.runtime;
