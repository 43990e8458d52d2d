/** The node's own API objects: its registration, its status and its Lease. */
package io.trireme.node.kubelet.status;
