/**
 * A machine's part of an upgrade, on the thread that runs its tasks.
 *
 * <ul>
 *   <li>The new build is unpacked beside the installed one. A link makes the server or the agent
 *       start from it, and removing the link is the whole way back.
 *   <li>The {@code Trial} is saved before the change that it records, so a power cut at any line
 *       leaves a machine that can go on or go back.
 *   <li>Only a copy of the package in the host's private directory is verified and unpacked.
 * </ul>
 */
package io.trireme.machine.host.upgrade;
