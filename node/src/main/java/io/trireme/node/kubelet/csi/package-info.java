/**
 * CSI drivers on this node: their entries in the Node and its CSINode, and the client of their node
 * service. No lock is held during a call to a driver.
 */
package io.trireme.node.kubelet.csi;
