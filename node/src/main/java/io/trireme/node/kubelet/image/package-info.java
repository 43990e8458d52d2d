/**
 * A node's images: pull policies, back-off and credentials, and the sources besides a registry,
 * which are other nodes and archives. A pull runs beside its pod's worker.
 *
 * <p>Another node supplies only bytes. The control plane chooses the digest, this node chooses the
 * names, and nothing gets a name before all of it has been received.
 */
package io.trireme.node.kubelet.image;
