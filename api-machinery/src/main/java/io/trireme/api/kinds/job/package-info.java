/**
 * Jobs and CronJobs. {@link JobRules} is the entry point. Their controllers also use the schedules
 * ({@link CronSchedule}) and index sets ({@link IndexSet}) of this package.
 */
package io.trireme.api.kinds.job;
