/**
 * The Job controller: runs pods to completion and counts each finished pod once.
 *
 * <p>{@link JobState} describes a Job and its pods. {@link JobPlan} decides which pods to create or
 * delete and whether the Job finishes. {@link StatusPlan} adds finished pods to the status. All
 * three are pure; {@link JobReconciler} executes them, and {@link JobLoop} calls it.
 *
 * <p>No pod is counted twice or missed (KEP-2307). A pod keeps the finalizer {@code
 * batch.kubernetes.io/job-tracking} until its uid is in {@code status.uncountedTerminatedPods}, and
 * moves from there to a counter only after the finalizer is removed. So the next sync continues
 * correctly after a crash between any two writes.
 */
package io.trireme.controllers.job;
