/**
 * The cgroups above containers, in Kubernetes' layout: {@code kubepods}, a level for the Burstable
 * and BestEffort classes, and one cgroup per pod. The runtime creates those of containers.
 */
package io.trireme.node.kubelet.cgroup;
