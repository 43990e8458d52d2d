/**
 * The controller that moves a replica when all of a workload's replicas depend on one node or zone.
 *
 * <p>It has one worker, and makes one move at a time. The only records of a move are the
 * annotations of {@link io.trireme.controllers.workload.MovingPods}, so a new leader finishes it.
 * What it has seen of the nodes lasts for a term, and a new leader waits again.
 */
package io.trireme.controllers.spread;
