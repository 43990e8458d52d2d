/**
 * CSI drivers on this node: their registration through {@code plugins_registry}, their entries in
 * the Node and its CSINode, and the client of their node service.
 *
 * <p>Each registration socket has a virtual thread, each call has a connection and a deadline, and
 * no lock is held during a call. So a driver that hangs delays only its own callers.
 */
package io.trireme.node.kubelet.csi;
