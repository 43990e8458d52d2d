/** The thread on which a component repeats its work, and the pauses between its steps. */
package io.trireme.common.loop;
