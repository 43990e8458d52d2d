/**
 * The garbage collector: deletes objects whose owners are all gone, and implements foreground and
 * orphan deletion. {@link io.trireme.controllers.garbagecollector.DependentPlan} is pure.
 *
 * <p>A stale cache can delay a deletion but never cause a wrong one: deletes have the planned
 * version as a precondition, and owners missing from the caches are read from the server. Nor can
 * it release an owner early: {@link io.trireme.controllers.garbagecollector.DependentSearch} finds
 * all dependents that existed when the owner was deleted. Dependents created later are not waited
 * for.
 */
package io.trireme.controllers.garbagecollector;
