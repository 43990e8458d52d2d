/**
 * The node's part of dynamic resource allocation: registered drivers and prepared ResourceClaims.
 *
 * <p>Pod workers call the drivers under a lock per claim. A claim is on disk before a driver is
 * asked to prepare it, and stays there until the driver has unprepared it or another pod holds it.
 * Allocation is the scheduler's work.
 */
package io.trireme.node.kubelet.dra;
