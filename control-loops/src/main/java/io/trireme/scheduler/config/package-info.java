/**
 * Reads a KubeSchedulerConfiguration into a {@link io.trireme.scheduler.framework.SchedulerPolicy}.
 * Every field is honoured, logged as not applicable, or rejected by name. The plugins check their
 * own arguments.
 */
package io.trireme.scheduler.config;
