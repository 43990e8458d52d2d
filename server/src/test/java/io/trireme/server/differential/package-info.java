/**
 * The differential test of controllers. {@code SequenceGenerator} turns a seed into steps, and
 * {@code Comparison} takes each step in a {@code Sandbox} of Trireme and in one of Kubernetes. It
 * waits until both have the same {@code State}, and checks the {@code Bounds} of a rollout. {@code
 * Kubelets} stands in for the scheduler and the kubelets, and acts only when a step says so.
 *
 * <p>Each sequence has one thread, and each cluster has one per watch.
 */
package io.trireme.server.differential;
