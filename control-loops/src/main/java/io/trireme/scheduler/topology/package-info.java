/**
 * Counts of pods by topology domain, for topology spread and inter-pod affinity. A count is built
 * when it is first asked for and then updated with each pod, so a filter reads two arrays per node.
 * The scheduling thread owns everything here.
 */
package io.trireme.scheduler.topology;
