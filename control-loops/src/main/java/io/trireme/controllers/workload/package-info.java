/**
 * Code shared by the workload controllers: selectors, owner references, pod readiness, tolerations,
 * the deletion order of surplus pods, slow-start batches and adoption. Everything except {@link
 * SlowStart} and {@link Claims} is pure. Decisions about a kind belong to that kind's plan.
 */
package io.trireme.controllers.workload;
