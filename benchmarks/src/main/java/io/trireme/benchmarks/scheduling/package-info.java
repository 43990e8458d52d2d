/**
 * Scheduling from end to end, beside kube-scheduler: one client creates nodes and pods through the
 * API and watches the bindings. Nothing here looks inside a scheduler.
 */
package io.trireme.benchmarks.scheduling;
