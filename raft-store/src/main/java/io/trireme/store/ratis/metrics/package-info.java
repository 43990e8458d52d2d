/** A member's metrics, under etcd's names, and Ratis' own metrics. */
package io.trireme.store.ratis.metrics;
