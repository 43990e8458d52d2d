/**
 * The pod garbage collector. It deletes pods that nothing else would: pods bound to a deleted node,
 * terminating pods that were never bound, terminating pods on an out-of-service node, and
 * terminated pods above a threshold. {@link PodGcPlan} is pure.
 */
package io.trireme.controllers.podgc;
