/**
 * The start of a node that has rebooted without a control plane. {@code StateSaver} keeps the
 * node's view of the cluster on disk, and {@code OfflineTransport} answers the agent's reads from
 * it, so the other parts work as they do with a server.
 *
 * <p>The saved state is used only in a boot in which no server has responded yet. Restored objects
 * carry a {@link io.trireme.node.RestoredVersion} and are never saved again. A pod that must not
 * start has no file.
 *
 * <p>One thread saves, one records that the agent still runs, and one looks for a server until the
 * first responds.
 */
package io.trireme.node.offline;
