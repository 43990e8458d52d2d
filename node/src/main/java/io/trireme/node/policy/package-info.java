/**
 * NetworkPolicies, enforced in the nftables table {@code inet trireme-policy}. {@link
 * io.trireme.node.policy.PolicyPlan} and what it uses are pure; one thread applies the differences.
 *
 * <ul>
 *   <li>The table exists only while a policy selects a pod of this node.
 *   <li>While it exists, the bridge forwards nothing from or to an address of no known pod.
 *   <li>Chains and constant sets are named after a hash of their content, so they never change.
 *   <li>Rules hold only parsed addresses, numbers, hashes and constants.
 * </ul>
 */
package io.trireme.node.policy;
