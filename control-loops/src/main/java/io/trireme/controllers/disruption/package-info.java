/**
 * The disruption controller: computes how many evictions each PodDisruptionBudget allows, for the
 * API server's eviction subresource. {@link BudgetPlan} is pure.
 *
 * <p>An eviction decrements the budget and records its pod in {@code disruptedPods} before it
 * deletes the pod, so a stale cache never allows an extra eviction. This controller removes the
 * entry once the pod is terminating, or after two minutes if it never is. After any failure, a
 * budget whose state is unknown allows no eviction.
 */
package io.trireme.controllers.disruption;
