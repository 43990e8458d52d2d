/** From a kubelet's counters, or a hollow pod's annotations, to usage. Pure. */
package io.trireme.metrics.usage;
