/**
 * The ConfigMaps and Secrets that this node's pods reference. A node may read only those, so each
 * has a watch by name, on one virtual thread, for as long as a pod references it.
 */
package io.trireme.node.kubelet.reference;
