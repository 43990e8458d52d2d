/**
 * The scheduler's decisions: the cache of nodes and pods, the runner of each profile's plugins, and
 * the scheduling cycle. {@link SchedulerCore} is the entry point. It starts no thread and calls no
 * API server; one thread owns it, apart from the binding cycle of an {@link Assumption}.
 */
package io.trireme.scheduler.core;
