/** The threads and timers of the agent's loops. */
package io.trireme.node.task;
