/**
 * The steps of a life on real processes. An operation types the commands of the manual for servers
 * that were set up by hand. A rejected command is a failure only once the faults have healed.
 *
 * <p>The steps of a round run on a thread each. Afterwards {@code Administrator} follows the
 * messages until the cluster is whole. It replaces only the servers whose data or membership a step
 * has changed, so that it hides no fault.
 */
package io.trireme.chaos.life.steps;
