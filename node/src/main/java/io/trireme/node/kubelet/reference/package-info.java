/**
 * The ConfigMaps and Secrets that this node's pods name. A node may read only those, so each has a
 * watch by name, on one virtual thread, for as long as a pod names it.
 */
package io.trireme.node.kubelet.reference;
