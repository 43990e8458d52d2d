/**
 * The cluster's CAs and the certificates that they issue. Keys are EC P-256, except for the
 * administrator's RSA key, which goes into kubeconfigs. Files are PEM, and private keys are
 * readable only by their owner. Only this package imports Bouncy Castle. It starts no threads.
 *
 * <p>Four CAs separate four trust domains. {@code ca} signs API servers and their clients. {@code
 * raft-ca} signs store members, so no API client, however privileged, can act as a Raft peer.
 * {@code etcd-ca} signs the etcd API's servers and clients, which can read and write everything.
 * {@code front-proxy-ca} signs the client certificate for aggregated API servers, which trust the
 * identity headers sent with it.
 */
package io.trireme.config.pki;
