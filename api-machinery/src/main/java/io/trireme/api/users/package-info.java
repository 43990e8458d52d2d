/** The records of users' client certificates, which servers and kubelets share. It does no I/O. */
package io.trireme.api.users;
