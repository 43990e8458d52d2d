/**
 * Preemption of pods of lower priority for a pod that fits no node.
 *
 * <p>The scheduling thread chooses the node and the victims in dry runs. The writes follow on
 * another thread in a fixed order: nominate the node, mark every victim with DisruptionTarget,
 * delete every victim. So no pod dies before the whole plan is stored, and a leader that finds a
 * nomination with marked pods finishes that plan instead of making another.
 */
package io.trireme.scheduler.plugins.defaultpreemption;
