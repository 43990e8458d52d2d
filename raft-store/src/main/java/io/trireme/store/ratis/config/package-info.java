/**
 * A member's configuration: its identity, peers, limits, timeouts and keys, all in the immutable
 * {@link io.trireme.store.ratis.config.StoreConfig}.
 */
package io.trireme.store.ratis.config;
