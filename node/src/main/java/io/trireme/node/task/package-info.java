/** The threads and timers that the agent's loops are made of. */
package io.trireme.node.task;
