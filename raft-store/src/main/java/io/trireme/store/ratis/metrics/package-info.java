/** A member's metrics, under etcd's names. */
package io.trireme.store.ratis.metrics;
