/**
 * The claims of a pod: the node affinity of bound volumes, and claims that get a volume once the
 * node is known ({@code WaitForFirstConsumer}).
 *
 * <p>Reserve assumes the chosen volumes in memory, so that the next pod does not take them. PreBind
 * reserves them in the API, or writes the node onto a claim for its external provisioner, and waits
 * until the claims are bound. Each write has a resourceVersion precondition. After a failover, the
 * previous leader's writes make the new leader choose the same volumes.
 */
package io.trireme.scheduler.plugins.volumebinding;
