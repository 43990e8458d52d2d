/**
 * The plan of a cluster's life: which steps overlap, on which servers, and when. The package has no
 * process, clock or thread, so a life on real processes and one in memory run the same plans.
 */
package io.trireme.chaos.life.plan;
