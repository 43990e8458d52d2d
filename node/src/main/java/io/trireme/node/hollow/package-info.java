/**
 * The hollow node, which runs no containers. It registers, renews its Lease, and moves pods through
 * the states that a kubelet would report. This exercises a whole control plane without root, and
 * with thousands of pods on a small machine. It is a test tool, marked by the label {@code
 * trireme.io/hollow=true} and the container runtime version {@code hollow://…}.
 *
 * <p>{@link PodLifecycle} is pure: it derives the next status from the stored pod and the time, so
 * a restarted process continues where the old one stopped. {@link HollowNode} reads pods, calls it,
 * and writes the result.
 */
package io.trireme.node.hollow;
