/**
 * Turns an {@link io.trireme.scheduler.framework.Evaluation} into an explanation for people: why
 * each node rejects a pod or how it scores, and what would make the pod fit. Pure; it works on the
 * evaluation's copies of the nodes, so it runs on the caller's thread.
 */
package io.trireme.scheduler.explain;
