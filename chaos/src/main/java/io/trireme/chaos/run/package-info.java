/**
 * A whole run: the choice of scenarios, the namespace, progress lines, the cleanup after a signal,
 * the report and the exit code.
 *
 * <p>Scenarios run on a thread of their own, which a signal interrupts. The caller's thread waits
 * for it and then does the cleanup, so nothing interrupts that.
 */
package io.trireme.chaos.run;
