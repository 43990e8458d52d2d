/**
 * Load shedding for the etcd API and the Kubernetes API. It has no thread, and its lock is held
 * only for work in memory, so event loops may call it.
 *
 * <p>A request that is shed has proposed nothing. Code that runs without a ticket is never delayed
 * or shed. Not part of the public Java API.
 */
package io.trireme.common.overload;
