/**
 * Cluster status, from memory and with or without a quorum.
 *
 * <p>In a server, {@link io.trireme.operations.status.ClusterMonitor} polls the peers and builds a
 * {@code ClusterView}; the documents, events, levels and the {@code ClusterVerdict} are pure
 * functions of views. Only current reports are judged, and every age comes from the monotonic
 * clock. For the command, {@link io.trireme.operations.status.StatusReader} asks each server for
 * its own state and one for the verdict, and {@link io.trireme.operations.status.StatusTable}
 * prints the result.
 *
 * <p>Features contribute through {@link io.trireme.config.report.StatusSource}; this package
 * imports none of them.
 */
package io.trireme.operations.status;
