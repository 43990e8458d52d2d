/**
 * The rules of a kind ({@link KindRules}): its defaults, the fields that a write may change, and
 * its validation. Rules are written with {@link KindRulesBuilder}, {@link Problems}, {@link Fields}
 * and the checks that many kinds share.
 *
 * <p>The kinds are in the subpackages, by topic, and {@link
 * io.trireme.api.kinds.catalog.BuiltInKinds} finds them by name. A topic's entry points are its
 * {@code …Rules} classes, and each kind's validation is in a {@code …Check} class.
 *
 * <p>Everything is pure and works on JSON trees: no thread, clock, random number or I/O. Anything
 * that needs other objects, such as a Service's address or a pod's priority class, is left to the
 * API server's admission and registry.
 */
package io.trireme.api.kinds;
