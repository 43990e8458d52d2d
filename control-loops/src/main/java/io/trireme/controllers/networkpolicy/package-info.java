/**
 * The controller that publishes the peers of NetworkPolicies for the nodes, as EndpointSlices in
 * {@code kube-system}. A slice holds addresses, port numbers and pod uids, and no names or labels.
 * Slices have no owner, because policies of several namespaces share them; the controller deletes
 * them with the last policy that refers to their group.
 */
package io.trireme.controllers.networkpolicy;
