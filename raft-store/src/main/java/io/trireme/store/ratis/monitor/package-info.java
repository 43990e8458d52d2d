/**
 * Feeds the health model with observations and probes, and acts on its results. Its thread touches
 * no file and never waits for a peer, a virtual thread or a lock that is held during I/O.
 */
package io.trireme.store.ratis.monitor;
