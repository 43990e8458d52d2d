/**
 * The generic registry, which serves requests for stored objects of every kind. Reads come from the
 * watch caches or the store. Writes go through decoding, admission, validation and one store
 * transaction that compares the object's revision. {@link
 * io.trireme.apiserver.registry.ResourceApi} is the entry point. This package holds the verbs, the
 * built-in resources and the server's maintenance tasks; the subpackages hold their parts.
 *
 * <p>Runs on the requests' virtual threads. The only mutable state is in the caches and in the
 * loops that {@link io.trireme.apiserver.registry.ResourceApi} starts. Kind-specific behavior is in
 * {@link io.trireme.api.kinds.KindRules}. HTTP, authentication and authorization come before the
 * registry. A write that loses a race is retried a bounded number of times. A write with an unknown
 * outcome is reported as such and never retried.
 */
package io.trireme.apiserver.registry;
