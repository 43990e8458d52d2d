/**
 * Publishes the cluster's CA certificate in every namespace as the ConfigMap {@code
 * kube-root-ca.crt}, and reverts changes to it. {@link RootCaPlan} is pure.
 */
package io.trireme.controllers.rootca;
