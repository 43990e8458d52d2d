/**
 * The kubelet's decisions about one pod: what to start and stop next, what status to report, and
 * whether the node admits it. All are pure functions of the pod, of what the runtime holds and of
 * the results of probes and hooks. The package {@code worker} observes and acts.
 */
package io.trireme.node.kubelet.pod;
