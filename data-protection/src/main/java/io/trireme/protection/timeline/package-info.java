/**
 * The identity of a cluster's history (docs/decisions/history.md). The store records the evidence;
 * this package adds the cluster's id and serves the result. Only warnings are kept in memory.
 */
package io.trireme.protection.timeline;
