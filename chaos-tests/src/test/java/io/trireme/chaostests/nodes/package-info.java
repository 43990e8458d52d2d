/**
 * Tests of real nodes, on a cluster of {@code up --runtime containerd}. They need root. A class
 * that extends with {@code SharedNodes} takes {@code RealNodes} and {@code TestNamespace} as
 * parameters; all such classes share one cluster and leave all of its processes running.
 */
package io.trireme.chaostests.nodes;
