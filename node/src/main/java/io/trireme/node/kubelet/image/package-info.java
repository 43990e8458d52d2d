/** Image pulls: pull policies, back-off and pull secrets. A pull runs beside its pod's worker. */
package io.trireme.node.kubelet.image;
