/** Reading of the PEM files that the Raft transport and the etcd API share. It has no state. */
package io.trireme.store.tls;
