/**
 * A deterministic runtime for unchanged product code. {@code RewritingLoader} redirects its calls
 * for threads, locks, clocks, random bytes and file writes to this package, which is not rewritten
 * itself. One thread runs at a time, until it blocks, and a seed chooses the next.
 *
 * <p>Monitors are not simulated, so code must not block inside {@code synchronized}.
 */
package io.trireme.deploy.life.runtime;
