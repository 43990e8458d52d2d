/**
 * Validation of a pod spec, in a pod or a template: containers, their environment, mounts and
 * probes, volumes, security contexts and scheduling. {@link PodSpecCheck} is the entry point.
 * {@link SpecifiedPod} is a spec together with its location in the object.
 */
package io.trireme.api.kinds.podspec;
