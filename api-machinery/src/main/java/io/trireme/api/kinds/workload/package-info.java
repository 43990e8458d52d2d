/**
 * Long-running workloads: Deployments, ReplicaSets, StatefulSets, DaemonSets and
 * ReplicationControllers. Also the two kinds that act on them, HorizontalPodAutoscalers and
 * PodDisruptionBudgets.
 */
package io.trireme.api.kinds.workload;
