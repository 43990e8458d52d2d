/**
 * Pods (defaults, annotations, status, allowed updates and warnings), pod templates and
 * RuntimeClasses. {@link PodRules} is the entry point. {@code api.kinds.podspec} validates the
 * spec.
 */
package io.trireme.api.kinds.pod;
