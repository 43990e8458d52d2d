/**
 * ClusterRole aggregation: an aggregated role gets the rules of all roles that its aggregation rule
 * selects. {@link io.trireme.controllers.clusterroleaggregation.AggregationPlan} is pure.
 */
package io.trireme.controllers.clusterroleaggregation;
