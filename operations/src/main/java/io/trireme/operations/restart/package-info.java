/** The rolling restart and the rolling reboot: their plans, and the drain of a node. */
package io.trireme.operations.restart;
