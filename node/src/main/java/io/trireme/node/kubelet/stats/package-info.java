/**
 * Resource usage of the node, its pods and their containers, in the shape of the Summary API. It is
 * read on the caller's thread when someone asks, so an idle kubelet measures nothing.
 */
package io.trireme.node.kubelet.stats;
