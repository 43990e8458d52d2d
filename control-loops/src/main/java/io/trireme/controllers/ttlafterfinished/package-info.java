/**
 * Deletes a Job and its dependents {@code ttlSecondsAfterFinished} after it finishes. {@link
 * ExpiryPlan} is pure and computes that time.
 */
package io.trireme.controllers.ttlafterfinished;
