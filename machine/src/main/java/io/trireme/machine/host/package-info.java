/**
 * The process that runs a machine's tasks of an operation. It outlives the machine's server and
 * agent, so it can undo a change that keeps them from starting.
 */
package io.trireme.machine.host;
