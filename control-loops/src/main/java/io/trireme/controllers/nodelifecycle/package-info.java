/**
 * The node lifecycle controller. When a node stops updating its Lease and status, the controller
 * sets its conditions to Unknown, marks its pods not ready, and taints it. Tainting is
 * rate-limited, and stops when all nodes appear to be down. {@link NodeConditions}, {@link
 * NodeTaints}, {@link NodeLabels} and {@link ZoneState} are pure. The taint eviction controller
 * evicts the pods of tainted nodes.
 */
package io.trireme.controllers.nodelifecycle;
