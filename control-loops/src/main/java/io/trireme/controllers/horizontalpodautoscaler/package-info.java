/**
 * The HorizontalPodAutoscaler controller (autoscaling/v2): sets the replicas of any resource with a
 * scale subresource from pod, object or external metrics. The loop reads the scale and the metrics.
 * {@link AutoscalerPlan} is pure and decides in two steps:
 *
 * <ol>
 *   <li>Each metric proposes a replica count ({@code MetricPlan}, with {@code PodEstimate} for pod
 *       metrics), and the highest wins.
 *   <li>Recent proposals stabilize it, then the behavior's rate limits apply, then the bounds
 *       ({@code ReplicaLimits}).
 * </ol>
 *
 * <p>Each autoscaler is synced once per period, even after a failure. Unavailable metrics are
 * reported in conditions and Events. As in Kubernetes, recent proposals are kept only in memory: a
 * new leader starts from the current replicas, so it waits a full window before it scales down.
 */
package io.trireme.controllers.horizontalpodautoscaler;
