/**
 * The ReplicaSet controller, which also handles kinds that can be viewed as ReplicaSets. {@link
 * ReplicaSetPlan} and {@link ReplicaSetStatusPlan} are pure. {@code ReplicaLoop} claims pods, waits
 * until the cache shows its own writes, and creates and deletes pods in slow-start batches. It does
 * not schedule or run them.
 */
package io.trireme.controllers.replicaset;
