/**
 * Controllers of the bootstrap tokens with which new nodes join. {@link ClusterInfoLoop} signs the
 * ConfigMap {@code kube-public/cluster-info} with each token, so that a node with a token can
 * verify it before it trusts the server. {@link ExpiredTokenLoop} deletes expired tokens. Both run
 * only on the leader.
 */
package io.trireme.controllers.bootstraptoken;
