/**
 * The CronJob controller: creates a Job at each scheduled time. {@link DueStart} finds the time
 * that is due, and {@link CronJobPlan} derives the actions from it and from the state of earlier
 * Jobs. Both are pure; {@link CronJobLoop} executes the plan.
 *
 * <p>No scheduled time starts twice: a Job's name contains its minute, and the CronJob is read from
 * the server, not from a cache, before each start.
 */
package io.trireme.controllers.cronjob;
