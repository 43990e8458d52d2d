/**
 * The DaemonSet controller: runs one pod on each eligible node. {@link DaemonSetPlan} finds missing
 * and surplus pods, {@link DaemonUpdatePlan} chooses the outdated pods to replace next, and {@link
 * DaemonSetStatusPlan} computes the status. All three are pure. {@code DaemonSetLoop} claims pods,
 * maintains the template history and executes the plans. Each pod selects its node by affinity, and
 * the scheduler binds it.
 */
package io.trireme.controllers.daemonset;
