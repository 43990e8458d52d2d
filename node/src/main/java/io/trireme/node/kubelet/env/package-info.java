/**
 * A container's environment variables, {@code $(VAR)} expansion and the downward API. The code runs
 * on the pod's worker and keeps no state.
 */
package io.trireme.node.kubelet.env;
