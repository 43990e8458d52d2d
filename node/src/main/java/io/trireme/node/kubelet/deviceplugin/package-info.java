/**
 * Device plugins: their registration, the extended resources that they back, and the allocation of
 * their devices.
 *
 * <p>Each plugin has a virtual thread that follows its device list. Pod workers allocate under a
 * lock per resource. An allocation is on disk before a container gets it, and stays there until
 * nothing of the pod runs.
 */
package io.trireme.node.kubelet.deviceplugin;
