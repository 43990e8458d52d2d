/**
 * Kubeconfig files, TLS contexts and threads for long work, for clients and servers alike. The rest
 * of the module does no I/O and does not use this package.
 */
package io.trireme.api.io;
