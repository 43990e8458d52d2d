/**
 * A life on real processes: it runs the rounds of a plan, and observes the cluster from outside for
 * the checker. One thread runs the life. Each step and each client has a thread that ends with its
 * round.
 */
package io.trireme.chaos.life.run;
