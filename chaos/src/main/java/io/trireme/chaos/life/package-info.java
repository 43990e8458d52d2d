/**
 * The contract between a life on real processes and its steps. {@code steps} implements the steps
 * and the cluster, and {@code run} executes a plan and observes the cluster for the checker.
 */
package io.trireme.chaos.life;
