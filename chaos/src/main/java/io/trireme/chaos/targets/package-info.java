/**
 * The clusters that a run can test, and their fault injection and repair: signals and the {@code
 * trireme} launcher for a local cluster, and the user's commands for real machines.
 *
 * <p>An action ignores interrupts and always has a timeout, so a repair never overtakes the fault
 * that it undoes. A target keeps no record of its faults; {@link io.trireme.chaos.targets.Cleanup}
 * does.
 */
package io.trireme.chaos.targets;
