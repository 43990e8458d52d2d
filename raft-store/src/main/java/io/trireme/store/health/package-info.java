/**
 * The health model: decides from progress which members are unhealthy, and why
 * (docs/decisions/health.md). It is pure; {@code store.ratis.monitor} feeds it and acts on its
 * results. Times are milliseconds.
 *
 * <p>Raft's safety never depends on it. A wrong result costs an election or moves clients.
 */
package io.trireme.store.health;
