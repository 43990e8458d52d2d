/**
 * The largest cluster that three servers carry on this machine. Hollow nodes and their pods are
 * added in steps, and each step is measured against Kubernetes' API latency SLO. {@code Step} and
 * {@code StepResult} are pure; the main thread drives the rest.
 */
package io.trireme.benchmarks.scale;
